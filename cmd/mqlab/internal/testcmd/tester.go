// Package testcmd has the commands that test a foreign program: test, init, record, and the hidden command that runs
// inside a container. It turns flags and mqlab.yaml into tests for package servicetest, and prints their results.
package testcmd

import (
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/internal/dotenv"
	"github.com/mqlab/mqlab/labs/scheduler"
	"github.com/mqlab/mqlab/report/testreport"
)

// Tester runs tests. Its fields are all that it needs from the rest of mqlab.
type Tester struct {
	*console.Console
	Version string
	Build   string // must be the same in a container
	// Opener and Pool provide the broker. runs and timeout are the flags of those names.
	Opener func() (*compose.Opener, error)
	Pool   func(o *compose.Opener, choices []compose.Choice, runs string, timeout time.Duration) *scheduler.Pool
	// WritePage writes the file of --report.
	WritePage func(t *testreport.Test, file string) error

	said     sync.Map      // the lines about the sandbox that the present test has printed
	found    *searched     // nil without such a search
	forInit  bool          // the user has not asked for the dry run
	foreseen time.Duration // the sum of the forecasts of such runs
}

// Commands returns the commands of this package.
func (a *Tester) Commands() []*cobra.Command {
	commands := []*cobra.Command{a.initCommand(), a.recordCommand()}
	for _, c := range commands {
		c.PreRunE = func(*cobra.Command, []string) error { return dotenv.Check() }
	}
	return append(commands, a.testCommand(), a.insideCommand())
}

func (a *Tester) close(o *compose.Opener) { a.Mention(o.Close()) }
