package main

import (
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/secret"
	"github.com/mqlab/mqlab/cmd/mqlab/testreport"
	"github.com/mqlab/mqlab/labs"
)

// surroundings returns the texts outside a lab from which a program may get a secret.
func surroundings() []string {
	file, _ := readFile(".env") // most programs have no such file
	return slices.Concat(os.Args, os.Environ(), dotenv(file.Text))
}

// dotenv returns the lines of a .env file as NAME=VALUE.
func dotenv(text string) (variables []string) {
	for line := range strings.Lines(text) {
		if name, value, ok := strings.Cut(strings.TrimPrefix(line, "export "), "="); ok {
			value, _, _ = strings.Cut(value, " #")
			variables = append(variables, strings.TrimSpace(name)+"="+strings.Trim(strings.TrimSpace(value), `"'`))
		}
	}
	return variables
}

// filterOf returns the filter for a test. more holds further arguments or NAME=VALUE texts.
func filterOf(l *labs.Lab, more ...string) *secret.Filter {
	return secret.New(slices.Concat(surroundings(), more), l)
}

// noteVariables tells the user if the saved labs need a variable that is not set.
func (a *app) noteVariables(t *testreport.Test) {
	if _, err := t.Lab.Expanded(os.LookupEnv); err != nil {
		a.note("  the saved labs hold no secrets; before you run them, %v", err)
	}
}
