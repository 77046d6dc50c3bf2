package testcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/gate/tunnel"
	"github.com/mqlab/mqlab/labs/explore"
)

// The two jobs of mqlab in a service's container.
const (
	insideWait  = "wait"  // the entrypoint, which keeps the container running
	insideServe = "serve" // runs the test; the standard input and output carry the tunnel
)

// greeting is the first message of the host and of the container.
type greeting struct {
	Build    string
	Settings []string // may hold the service's secrets
}

func (a *Tester) insideCommand() *cobra.Command {
	c := &cobra.Command{Use: "inside", Hidden: true}
	c.AddCommand(
		&cobra.Command{Use: insideWait, DisableFlagParsing: true, RunE: exit.Interruptible(waitInside)},
		&cobra.Command{Use: insideServe, DisableFlagParsing: true, RunE: exit.Interruptible(a.serveInside)})
	return c
}

func waitInside(ctx context.Context, _ []string) error {
	signal.Ignore(syscall.SIGCHLD) // the kernel then reaps the orphans of process 1
	<-ctx.Done()
	return nil
}

// serveInside runs the host's test of a command.
func (a *Tester) serveInside(ctx context.Context, command []string) error {
	link, err := tunnel.Guest(ctx, struct {
		io.Reader
		io.WriteCloser
	}{os.Stdin, os.Stdout})
	if err != nil {
		return exit.EnvironmentError(err)
	}
	// The link ends with the process: Close would wait for the standard input.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		<-link.Done()
		cancel()
	}()
	var host greeting
	if err = json.NewDecoder(link).Decode(&host); err == nil {
		err = json.NewEncoder(link).Encode(greeting{Build: a.Build})
	}
	if err != nil {
		return exit.EnvironmentError(fmt.Errorf("greet the host: %w", err))
	}
	err = explore.Serve(ctx, link, command, func(t *explore.Test) {
		p, _ := products.Of(t.Lab.Scenario.Product) // the greeting has shown that the host is the same build
		t.Driver, t.Protocol, t.Judge = p.Driver, *products.ProtocolOf(p.Driver.Name()), assert.Findings
		t.Hide = filterOf(t.Lab, host.Settings...).Masked
	})
	if err != nil && ctx.Err() == nil {
		return exit.EnvironmentError(err)
	}
	<-ctx.Done() // the host hangs up when it has read the result
	return nil
}
