// Command mqlab crashes message consumers at an exact point, on real or simulated brokers, and
// checks for lost and duplicated messages.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/testcmd"
	"github.com/mqlab/mqlab/cmd/mqlab/start"
	"github.com/mqlab/mqlab/labs/role"
)

func main() {
	os.Exit(Main(os.Args[1:]))
}

// Main runs a command and returns its exit code.
func Main(args []string) int {
	start.Done()
	runsRole := len(args) > 0 && args[0] == "role" && !slices.Contains(args[1:min(2, len(args))], "--help")
	if runsRole {
		// A role has its own signals and its own exit codes.
		code, err := roleMain(context.Background(), args[1:], products.ProtocolOf)
		if err != nil {
			fmt.Fprintf(os.Stderr, "mqlab role: %v\n", err)
			return role.ExitUsage
		}
		return code
	}
	// A closed pipe must fail the write instead of killing a run. Catch SIGPIPE, because child
	// processes would inherit an ignored signal.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	boundGarbage()
	a := newApp(os.Stdout, os.Stderr)
	cmd := a.root()
	cmd.SetArgs(args)
	err := cmd.ExecuteContext(context.Background())
	a.ReportFailure(version, err, testcmd.HideSecrets)
	return a.ExitCode(err)
}
