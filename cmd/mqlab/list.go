package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// listed is an item of `mqlab list --json`.
type listed struct {
	Lab     string `json:"lab"`
	Summary string `json:"summary,omitempty"`
	Error   string `json:"error,omitempty"` // why the lab cannot run

	file string // the path of the scenario
}

func (a *app) listCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{Use: "list [GLOB...]", Short: "list the labs", ValidArgsFunction: a.labNames,
		Long:    "list prints each lab once, with its brokers: first a course, and then the others by topic.\nThe JSON has an item for each BROKER/NAME.",
		Example: "  mqlab list\n  mqlab list 'kafka/*'\n  mqlab list --json | jq -r '.[].lab'"}
	c.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	c.RunE = func(_ *cobra.Command, globs []string) error {
		list, broken, err := a.listed(globs)
		if err != nil {
			return exit.Usagef("%w", err)
		}
		if asJSON {
			return errors.Join(broken, report.Print(a.Out, list))
		}
		_, terminal := a.Screen()
		return errors.Join(broken, printList(a.Out, list, terminal))
	}
	return c
}

// printList prints a row for each scenario file, in the order of the catalogue. The first column is an argument for
// `mqlab run`, so only a terminal should get the headings of the topics.
func printList(out io.Writer, list []listed, headings bool) error {
	rows := map[string][]listed{}
	for _, l := range list {
		_, rank := labs.Place(path.Base(l.Lab))
		key := fmt.Sprintf("%04d %s %s", rank, path.Base(l.Lab), l.file)
		rows[key] = append(rows[key], l)
	}
	w, above := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0), ""
	for _, key := range slices.Sorted(maps.Keys(rows)) {
		l := rows[key][0]
		if topic, _ := labs.Place(path.Base(l.Lab)); headings && topic != above {
			fmt.Fprintf(w, "\n%s:\n", topic) //nolint:errcheck // Flush returns the error
			above = topic
		}
		if len(rows[key]) > 1 {
			l.Lab = "*/" + path.Base(l.Lab)
		}
		if l.Error != "" {
			l.Summary = "(broken, see below)"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\n", l.Lab, brokersColumn(rows[key]), source.Printable(l.Summary, ' ')) //nolint:errcheck // as above
	}
	return w.Flush()
}

func brokersColumn(row []listed) string {
	var names []string
	for _, l := range row {
		names = append(names, path.Dir(l.Lab))
	}
	if slices.Equal(names, slices.Sorted(slices.Values(products.Registry().Names()))) {
		return "all"
	}
	return strings.Join(names, ",")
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
	var valid []*scenario.Lab
	for _, id := range ids {
		l, err := c.Load(id)
		if err == nil {
			err = known(l)
		}
		if err != nil {
			broken = source.Join(broken, err)
			list = append(list, listed{Lab: id, Error: err.Error()})
			continue
		}
		list = append(list, listed{Lab: id, Summary: l.Scenario.Summary, file: l.File.Path})
		valid = append(valid, l)
	}
	a.warnOfEncoding(valid)
	return list, broken, nil
}

// known returns an error if no driver exists for the lab's broker.
func known(l *scenario.Lab) error {
	if _, err := products.Registry().Driver(l.Product); err != nil {
		return fmt.Errorf("%s: %w", l.File.Path, err)
	}
	return nil
}
