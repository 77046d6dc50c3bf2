package main

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"
)

func (a *app) versionCommand() *cobra.Command {
	return &cobra.Command{Use: "version", Short: "print the versions of mqlab and its clients", Args: cobra.NoArgs, Example: "  mqlab version", RunE: func(*cobra.Command, []string) error {
		fmt.Fprintf(a.out, "mqlab %s (%s, %s/%s)\n", version, built(), runtime.GOOS, runtime.GOARCH) //nolint:errcheck // a.out records the error
		for _, p := range products() {
			fmt.Fprintln(a.out, p.driver.Name(), clientVersion(p.client)) //nolint:errcheck // as above
		}
		return nil
	}}
}

// built returns the commit, if the build recorded any, and the Go version.
func built() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return runtime.Version()
	}
	about := map[string]string{}
	for _, s := range info.Settings {
		about[s.Key] = s.Value
	}
	commit := about["vcs.revision"]
	switch {
	case commit == "":
		return info.GoVersion
	case about["vcs.modified"] == "true":
		return fmt.Sprintf("%.12s with local changes, %s", commit, info.GoVersion)
	}
	return fmt.Sprintf("%.12s, %s", commit, info.GoVersion)
}
