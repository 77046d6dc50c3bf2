package testcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/rpc/jsonrpc"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/observe/tunnel"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/project"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest"
)

// insideServe runs a search or a test in a service's container. The standard input and output carry the tunnel.
const insideServe = "serve"

// greeting is the first message of the host and of the container.
type greeting struct {
	Build     string
	Settings  []string // may hold the service's secrets
	Container project.Container
	Mocks     map[string]string // see service
	Searches  bool              // a search follows, and no test
}

func (a *Tester) insideCommand() *cobra.Command {
	c := &cobra.Command{Use: "inside", Hidden: true}
	c.AddCommand(
		&cobra.Command{Use: "wait", Aliases: []string{"hold"}, DisableFlagParsing: true, RunE: exit.Interruptible(waitInside)},
		&cobra.Command{Use: insideServe, DisableFlagParsing: true, RunE: exit.Interruptible(a.serveInside)})
	return c
}

// waitInside keeps a container running; see project.Waiter and project.Holder.
func waitInside(ctx context.Context, _ []string) error {
	signal.Ignore(syscall.SIGCHLD) // the kernel then reaps the orphans of process 1
	<-ctx.Done()
	return nil
}

// serveInside runs the host's job. command is the service's command line.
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
	j := &insideJob{greeting: host, guest: guest{link, jsonrpc.NewClient(link.Calls)}}
	_ = os.Setenv("MQLAB_STATE", project.Scratch+"/state") // Enter removes it again
	if j.opener, err = a.Opener(); err != nil {
		return err
	}
	j.opener.Note = nil // the host takes the standard error for complaints
	in, err := project.Enter(ctx, host.Container)
	if err != nil {
		return exit.EnvironmentError(err)
	}
	ctx = project.With(ctx, in)
	if host.Searches {
		err = j.search(ctx, command)
	} else {
		err = servicetest.Serve(ctx, link, command, func(t *servicetest.Test) error { return j.equip(ctx, t) })
	}
	if err != nil && ctx.Err() == nil {
		return exit.EnvironmentError(err)
	}
	<-ctx.Done() // the host hangs up when it has read the result
	return nil
}

// insideJob is the work of the mqlab in a container.
type insideJob struct {
	greeting
	guest  guest
	opener *compose.Opener // of simulated brokers
}

// broker returns a broker of the kind that the host has. A simulated one runs here, on the clock of the sandbox.
func (j *insideJob) broker(ctx context.Context, product string) (brokers.Control, error) {
	control, err := j.guest.borrow(ctx, product)
	if err != nil || !control.Origin().Simulated() {
		return control, err
	}
	return j.opener.OpenAnother(ctx, control)
}

func (j *insideJob) equip(ctx context.Context, t *servicetest.Test) (err error) {
	p, _ := products.Of(t.Lab.Scenario.Product) // the greeting has shown that the host is the same build
	product := p.Driver.Name()
	t.Driver, t.State, t.Hide = p.Driver, j.opener.State, filterOf(t.Lab, j.Settings...).Masked
	t.NewProtocol = func() wire.Protocol { return *products.ProtocolOf(product) }
	t.Protocol = t.NewProtocol()
	j.localize(t.Lab.Scenario.Test)
	if t.Broker, err = j.broker(ctx, product); err != nil {
		return err
	}
	t.NewBroker = func(ctx context.Context) (brokers.Control, wire.Protocol, error) {
		control, err := j.guest.borrow(ctx, product)
		return control, t.NewProtocol(), err
	}
	if t.Broker.Origin().Simulated() {
		t.NewBroker = newBrokers(j.opener, t.Broker, &t.Setup)
	}
	return nil
}

// localize replaces the host's paths in a test.
func (j *insideJob) localize(t *scenario.Test) {
	for i, text := range t.Mocks {
		if service, file, _ := strings.Cut(text, "="); j.Mocks[strings.TrimSpace(file)] != "" {
			t.Mocks[i] = service + "=" + j.Mocks[strings.TrimSpace(file)]
		}
	}
	if t.Producer != nil {
		t.Producer.Folder = ""
	}
}

func (j *insideJob) search(ctx context.Context, command []string) error {
	var s search
	if err := json.NewDecoder(j.guest.link).Decode(&s); err != nil {
		return fmt.Errorf("read the host's search: %w", err)
	}
	s.Test.Command = command
	j.localize(s.Test)
	s.state, s.open = j.opener.State, j.broker
	s.note = func(r Remark) { _ = j.guest.call(ctx, "Note", r, new(struct{})) } // the result notices a host that has gone
	return json.NewEncoder(j.guest.link).Encode(s.subscriptions(ctx))
}
