package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/scenario/source"
)

// wrongFlag adds a pointer to --help to a flag error, and suggests similar names for an unknown flag.
func wrongFlag(c *cobra.Command, err error) error {
	hint := ""
	var unknown *pflag.NotExistError
	if errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() == "" {
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
		hint = source.Nearest("--"+unknown.GetSpecifiedName(), names)
	}
	return fmt.Errorf("%w%s (see `%s --help`)", err, hint, c.CommandPath())
}

// wrongArgs adds a pointer to --help to the argument errors of c and its subcommands.
func wrongArgs(c *cobra.Command) {
	for _, sub := range c.Commands() {
		wrongArgs(sub)
	}
	if check := c.Args; check != nil {
		c.Args = func(c *cobra.Command, args []string) error {
			if err := check(c, args); err != nil {
				return fmt.Errorf("%w (see `%s --help`)", err, c.CommandPath())
			}
			return nil
		}
	}
}

// runFolders completes run folders below ./runs, and falls back to any folder.
func runFolders(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	found, _ := filepath.Glob(filepath.Join("runs", "*", "*", "*")) // the constant pattern is valid
	found = slices.DeleteFunc(found, func(dir string) bool {
		return !strings.HasPrefix(dir, typed) || strings.HasPrefix(filepath.Base(dir), ".")
	})
	if len(found) == 0 {
		return nil, cobra.ShellCompDirectiveFilterDirs
	}
	return found, cobra.ShellCompDirectiveNoFileComp
}

// labsAndRuns completes the names of labs and the folders of runs.
func (a *app) labsAndRuns(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	names, _ := a.labNames(c, args, typed)
	folders, _ := runFolders(c, args, typed)
	return append(names, folders...), cobra.ShellCompDirectiveDefault
}
