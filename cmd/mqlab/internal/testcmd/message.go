package testcmd

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/report/testreport"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest"
	"github.com/mqlab/mqlab/servicetest/history"
)

// readMessage reads the file of --message, and turns the text of --replace into a placeholder.
func (f *testFlags) readMessage() (err error) {
	if f.message, err = f.bodyOf(f.message); err != nil {
		return exit.Usagef("--message: %w", err)
	}
	if f.replace == "" {
		return f.completeNext(strings.Clone)
	}
	if f.message == "" {
		return exit.Usagef("--replace requires --message")
	}
	template, err := scenario.TemplateFor(f.message, f.replace)
	if err != nil {
		return exit.Usagef("--replace: %w", err)
	}
	replace := strings.NewReplacer(f.replace, template).Replace
	f.message, f.key, f.seed, f.request = replace(f.message), replace(f.key), replace(f.seed), replace(f.request)
	f.headers, f.replace = slices.Clone(f.headers), ""
	for i, header := range f.headers {
		f.headers[i] = replace(header)
	}
	return f.completeNext(replace)
}

// largestBody is the most that the latest release of any broker accepts by default. A test holds hundreds of copies.
const largestBody = 16 << 20

// bodyOf returns the content of @FILE, or any other text as it is. It reads a file only once, because the file may be a pipe.
func (f *testFlags) bodyOf(text string) (string, error) {
	file, named := strings.CutPrefix(text, "@")
	if !named {
		return text, nil
	}
	if body, known := f.bodies[file]; known {
		return body, nil
	}
	b, err := textfile.ReadBytes(file, largestBody)
	if err != nil {
		return "", err
	}
	if f.bodies == nil {
		f.bodies = map[string]string{}
	}
	f.bodies[file] = string(b)
	return string(b), nil
}

// adviseOnMessage follows a baseline run in which a message has arrived, and has proved nothing.
func (a *Tester) adviseOnMessage(t *testreport.Test, clues servicetest.Clues) {
	sc := &t.Lab.Scenario
	if sc.Message == "" || sc.Request() != "" || t.Findings[0].Outcome != evidence.Inconclusive {
		return
	}
	if slices.ContainsFunc(t.History.State.Gaps, func(g history.Gap) bool { return g.Unread && g.Counts }) {
		return // another message would not make that place readable
	}
	driver, err := products.DriverOf(t.Lab.Product)
	if err != nil {
		return
	}
	from := []string{"--" + sc.Destination.Kind(), sc.Destination.Name()}
	if binding, isAlias := message.OfAlias(sc.Destination.Queue); isAlias {
		from = binding.Flags()
	}
	a.Note("  if the handler needs another body or a --header, test with real messages from your development broker:")
	port := cmp.Or(int(clues.BrokerPort), products.ProtocolOf(t.Lab.Product).Port)
	a.Note("    mqlab record --broker %s://localhost:%d %s", driver.Scheme(), port, source.Shell(from...))
}
