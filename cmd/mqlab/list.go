package main

import (
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/labs"
)

// listed is a row of `mqlab list`.
type listed struct {
	Lab     string `json:"lab"`
	Summary string `json:"summary,omitempty"`
	Error   string `json:"error,omitempty"` // why the lab cannot run
}

func (a *app) listCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{Use: "list [GLOB...]", Short: "list the labs", ValidArgsFunction: a.labNames,
		Example: "  mqlab list\n  mqlab list 'kafka/*'\n  mqlab list --json | jq -r '.[].lab'"}
	c.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	c.RunE = func(_ *cobra.Command, globs []string) error {
		list, broken, err := a.listed(globs)
		if err != nil {
			return usage("%w", err)
		}
		if asJSON {
			return errors.Join(broken, report.Print(a.out, list))
		}
		w := tabwriter.NewWriter(a.out, 0, 0, 2, ' ', 0)
		for _, l := range list {
			if l.Error != "" {
				l.Summary = "(broken, see below)"
			}
			fmt.Fprintf(w, "%s\t%s\n", l.Lab, strings.Map(printable, l.Summary)) //nolint:errcheck // Flush returns the error
		}
		return errors.Join(broken, w.Flush())
	}
	return c
}

// listed loads the labs that match the globs, or all labs. broken joins the errors of invalid labs.
func (a *app) listed(globs []string) (list []listed, broken, err error) {
	c, err := a.catalogue()
	if err != nil {
		return nil, nil, err
	}
	if len(globs) == 0 {
		globs = []string{"*/*"}
	}
	ids, err := c.Match(globs...)
	if err != nil {
		return nil, nil, err
	}
	for _, id := range ids {
		l, err := c.Load(id)
		if err == nil {
			err = known(l)
		}
		if err != nil {
			broken = errors.Join(broken, err)
			list = append(list, listed{Lab: id, Error: err.Error()})
			continue
		}
		list = append(list, listed{Lab: id, Summary: l.Scenario.Summary})
	}
	return list, broken, nil
}

// known returns an error if no driver exists for the lab's broker.
func known(l *labs.Lab) error {
	if _, err := registry().Driver(l.Product); err != nil {
		return fmt.Errorf("%s: %w", l.File.Path, err)
	}
	return nil
}

// printable replaces a control character with a space, to protect the terminal.
func printable(r rune) rune {
	if unicode.IsControl(r) {
		return ' '
	}
	return r
}
