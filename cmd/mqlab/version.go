package main

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
)

func (a *app) versionCommand() *cobra.Command {
	return &cobra.Command{Use: "version", Short: "print the versions of mqlab and its clients", Args: cobra.NoArgs, Example: "  mqlab version", RunE: func(*cobra.Command, []string) error {
		fmt.Fprintf(a.Out, "mqlab %s (%s, %s/%s)\n", version, built(), runtime.GOOS, runtime.GOARCH) //nolint:errcheck // a.Out records the error
		for _, p := range products.All() {
			fmt.Fprintln(a.Out, p.Driver.Name(), clientVersion(p.Client)) //nolint:errcheck // as above
		}
		return nil
	}}
}

// built returns the commit, if the build recorded any, and the Go version.
func built() string {
	if c := commit(); c != "" {
		return c + ", " + runtime.Version()
	}
	return runtime.Version()
}

// buildID is the same for the executables of all systems that come from the same source.
func buildID() string { return strings.TrimSpace(version + " " + commit()) }

// commit describes the commit that the build has recorded, or returns "".
func commit() string {
	about := map[string]string{}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			about[s.Key] = s.Value
		}
	}
	if about["vcs.modified"] == "true" {
		return fmt.Sprintf("%.12s with local changes", about["vcs.revision"])
	}
	return fmt.Sprintf("%.12s", about["vcs.revision"])
}
