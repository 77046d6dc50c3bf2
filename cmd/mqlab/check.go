package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/testcmd"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

func (a *app) checkCommand() *cobra.Command {
	return &cobra.Command{Use: "check DIR|FILE|LAB...", Short: "validate lab files or " + testcmd.ConfigFile + " without running them",
		Example: "  mqlab check mine\n  mqlab check mine/labs/kafka/my-crash.yaml", Args: cobra.MinimumNArgs(1), ValidArgsFunction: a.labNames,
		RunE: func(_ *cobra.Command, names []string) error {
			var errs []error
			n, tests := 0, 0
			for _, name := range names {
				if testcmd.IsConfig(name) {
					found, err := testcmd.CheckConfig(name)
					tests, errs = tests+found, append(errs, err)
					continue
				}
				found, err := a.toCheck(name)
				errs = append(errs, err)
				a.warnOfEncoding(found)
				for _, l := range found {
					n++
					_, err := read(l)
					errs = append(errs, err)
				}
			}
			if err := source.Join(errs...); err != nil {
				return exit.With(exit.Usage, err)
			}
			if tests > 0 {
				fmt.Fprintf(a.Out, "%d test(s) checked, no errors\n", tests) //nolint:errcheck // a.Out records the error
			}
			if n > 0 || tests == 0 {
				fmt.Fprintf(a.Out, "%d lab(s) checked, no errors\n", n) //nolint:errcheck // as above
			}
			return nil
		}}
}

// toCheck reads the labs of a folder, of a file or of the catalogue.
func (a *app) toCheck(name string) ([]*scenario.Lab, error) {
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
