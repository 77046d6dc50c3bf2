package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/scenario"
)

func (a *app) newCommand() *cobra.Command {
	var from string
	c := &cobra.Command{Use: "new BROKER/NAME", Short: "create a new lab from a working example",
		Long:    "new copies a lab into DIR/labs and DIR/expected, ready to edit and run.\nDIR is the value of --labs, or the current folder.",
		Example: "  mqlab new kafka/my-crash --labs mine\n  mqlab run kafka/my-crash --labs mine", Args: cobra.ExactArgs(1)}
	c.Flags().StringVar(&from, "from", "", "copy this `LAB` of the same broker (default BROKER/consumer-crash)")
	c.RegisterFlagCompletionFunc("from", a.labNames) //nolint:errcheck // the flag exists
	c.RunE = func(_ *cobra.Command, args []string) error { return a.writeLab(args[0], from) }
	return c
}

func (a *app) writeLab(id, from string) error {
	dir := a.labsDir
	if dir == "" {
		dir = "."
	}
	product, name, _ := strings.Cut(id, "/")
	if _, err := products.Registry().Driver(product); err != nil {
		return exit.Usagef("a lab name must be BROKER/NAME, such as kafka/my-crash: %w", err)
	}
	if name != scenario.Kebab(name) {
		return exit.Usagef("the NAME in BROKER/NAME must be kebab-case, such as my-crash, not %q", name)
	}
	if from == "" {
		from = product + "/consumer-crash"
	}
	if !strings.HasPrefix(from, product+"/") {
		return exit.Usagef("--from: %s is not a %s lab; lab keys differ between brokers", from, product)
	}
	if _, err := os.Stat(filepath.Join(dir, "labs")); errors.Is(err, fs.ErrNotExist) {
		a.labsDir = "" // the folder does not exist yet
	}
	c, err := a.catalogue()
	if err != nil {
		return exit.Usagef("%w", err)
	}
	l, err := c.Load(from)
	if err != nil {
		return exit.Usagef("%w", err)
	}
	for _, f := range []struct{ folder, text string }{{"labs", l.File.Text}, {"expected", l.Expected.Text}} {
		if f.text == "" {
			continue // the expected file is optional
		}
		path := filepath.Join(dir, f.folder, filepath.FromSlash(id)+".yaml")
		if err := writeNew(path, f.text); err != nil {
			return exit.EnvironmentError(err)
		}
		fmt.Fprintln(a.Out, filepath.ToSlash(path)) //nolint:errcheck // a.Out records the error
	}
	a.Say("mqlab run %s --labs %s", id, dir)
	return nil
}

// writeNew creates a file, and fails if the file exists.
func writeNew(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return fmt.Errorf("write a lab: %w", err)
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return fmt.Errorf("write a lab: %w", err)
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Close())
}
