package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/expected"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// find loads labs by name, glob or file path, and joins their errors.
func find(c *scenario.Catalogue, names []string) ([]*scenario.Lab, error) {
	var found []*scenario.Lab
	var errs []error
	var globs []string
	add := func(l []*scenario.Lab, err error) { found, errs = append(found, l...), append(errs, err) }
	for _, name := range names {
		if isFilePath(name) {
			add(c.LoadFile(name))
		} else {
			globs = append(globs, name)
		}
	}
	if len(globs) > 0 {
		ids, err := c.Match(globs...)
		if err != nil {
			return nil, err
		}
		add(c.LoadAll(ids))
	}
	return found, source.Join(errs...)
}

// warnOfEncoding names each file that is not UTF-8. Such labs still run, because only their prose suffers.
func (a *app) warnOfEncoding(found []*scenario.Lab) {
	told := map[string]bool{}
	for _, l := range found {
		for _, f := range []source.File{l.File, l.Expected} {
			if !told[f.Path] {
				a.Mention(f.Garbled())
			}
			told[f.Path] = true
		}
	}
}

// isFilePath reports whether name is an existing file, or looks like the path of a missing file.
func isFilePath(name string) bool {
	if st, err := os.Stat(name); err == nil {
		return !st.IsDir()
	}
	return strings.HasPrefix(name, ".") || filepath.IsAbs(name)
}

// read validates a lab and parses its expected file.
func read(l *scenario.Lab) (*assert.Expected, error) {
	d, err := products.DriverOf(l.Product)
	if err != nil {
		return nil, fmt.Errorf("%s: %w (a lab file outside a broker's folder must set `product: NAME`)", l.File.Path, err)
	}
	checked := l.Check(d)
	e, err := assert.Read(l, l.Vocabulary(d))
	return e, errors.Join(checked, err)
}

// labNames completes the names of labs.
func (a *app) labNames(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	c, err := a.catalogue()
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	names, err := c.Names()
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	return names, cobra.ShellCompDirectiveDefault // also complete file names: any file can hold a lab
}

func (a *app) catalogue() (*scenario.Catalogue, error) {
	c := scenario.NewCatalogue(labs.Files(), expected.Files(), products.Registry())
	if a.labsDir == "" {
		return c, nil
	}
	for _, misplaced := range []string{"labs/*/*.yml", "labs/*.yaml", "labs/*.yml"} {
		files, _ := fs.Glob(os.DirFS(a.labsDir), misplaced) // the pattern is valid
		for _, f := range files {
			a.Note("%s is ignored: a lab must be labs/BROKER/NAME.yaml", filepath.Join(a.labsDir, f))
		}
	}
	return c.In(a.labsDir)
}
