package testcmd

import (
	"os"
	"slices"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/internal/dotenv"
	"github.com/mqlab/mqlab/report/secret"
	"github.com/mqlab/mqlab/report/testreport"
	"github.com/mqlab/mqlab/scenario"
)

// Surroundings returns the texts outside a lab from which a program may get a secret.
func Surroundings() []string {
	return slices.Concat(os.Args, os.Environ(), dotenv.Mentions())
}

// HideSecrets removes the secrets of the surroundings from a text.
func HideSecrets(text string) string { return secret.New(Surroundings()).Hide(text) }

// filterOf returns the filter for a test. more holds further arguments or NAME=VALUE texts.
func filterOf(l *scenario.Lab, more ...string) *secret.Filter {
	texts := slices.Concat(Surroundings(), more)
	for _, s := range slices.Concat(l.Scenario.Test.Samples, l.Scenario.Test.Earlier) {
		for _, h := range s.Headers {
			texts = append(texts, h.Name+"="+h.Value)
		}
	}
	return secret.New(texts, l)
}

// checkVariables refuses a test that refers to a variable which is not set, before any server starts.
func checkVariables(l *scenario.Lab) error {
	if _, err := l.Expanded(os.LookupEnv); err != nil {
		return exit.Usagef("%w", filterOf(l).HideError(err))
	}
	return nil
}

// noteVariables tells the user if the saved labs need a variable that is not set.
func (a *Tester) noteVariables(t *testreport.Test) {
	if _, err := t.Lab.Expanded(os.LookupEnv); err != nil {
		a.Note("  the saved labs hold no secrets; before you run them, %v", err)
	}
}
