package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/source"
)

func (a *app) checkCommand() *cobra.Command {
	return &cobra.Command{Use: "check DIR|FILE|LAB...", Short: "validate lab files or " + configFile + " without running them",
		Example: "  mqlab check mine\n  mqlab check mine/labs/kafka/my-crash.yaml", Args: cobra.MinimumNArgs(1), ValidArgsFunction: a.labNames,
		RunE: func(_ *cobra.Command, names []string) error {
			var errs []error
			n, tests := 0, 0
			for _, name := range names {
				if isConfig(name) {
					found, err := readConfig(name, new(pflag.FlagSet))
					tests, errs = tests+len(found), append(errs, err)
					continue
				}
				found, err := a.toCheck(name)
				errs = append(errs, err)
				for _, l := range found {
					n++
					_, err := read(l)
					errs = append(errs, err)
				}
			}
			if err := source.Join(errs...); err != nil {
				return codeError{exitUsage, err}
			}
			if tests > 0 {
				fmt.Fprintf(a.out, "%d test(s) checked, no errors\n", tests) //nolint:errcheck // a.out records the error
			}
			if n > 0 || tests == 0 {
				fmt.Fprintf(a.out, "%d lab(s) checked, no errors\n", n) //nolint:errcheck // as above
			}
			return nil
		}}
}

// toCheck reads the labs of a folder, of a file or of the catalogue.
func (a *app) toCheck(name string) ([]*labs.Lab, error) {
	if st, err := os.Stat(name); err == nil && st.IsDir() {
		before := a.labsDir
		defer func() { a.labsDir = before }()
		a.labsDir, name = name, "*/*"
	}
	c, err := a.catalogue()
	if err != nil {
		return nil, err
	}
	return find(c, []string{name})
}
