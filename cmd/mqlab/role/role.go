// Package role is what mqlab's child processes do: setup, producer, consumer,
// redrive and inspect-db. Each writes structured log lines to its standard output and
// waits at the gate where the runner wants it to.
package role

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/role/designs"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// The exit codes of a role.
const (
	ExitDone           = labs.ExitDone
	ExitFailed         = labs.ExitFailed
	ExitUsage          = labs.ExitUsage
	ExitGateLost       = gate.ExitGateLost
	ExitConnectionLost = labs.ExitConnectionLost
	ExitRefused        = labs.ExitRefused
	ExitHalt           = gate.ExitHalt
)

// EnvBroker is the variable that holds the broker's address, which may contain
// a password and so never stands on a command line.
const EnvBroker = labs.EnvBroker

// Options are a role's command line.
type Options struct {
	Role      string // setup, producer, consumer, redrive or inspect-db
	Lab       string // BROKER/NAME
	Step      string // default: the lab's first step with that role
	Run       string // the run's id; empty: plain names on the wire
	Store     string // the folder of the databases
	Received  int    // a consumer ends after so many deliveries; 0: never
	Folder    string // of a run that goes on; it takes the place of Lab, Run and Store
	Address   brokers.Address
	Sink      string            // the address that effects go to
	Databases map[string]string // addresses, by name
	Peek      bool              // inspect-db looks while consumers run

	Protocol  func(product string) *wire.Protocol // nil for a product without a proxy
	Catalogue *labs.Catalogue
	Registry  *brokers.Registry
	Out, Err  io.Writer
	Exit      func(int) // os.Exit
}

// Run does the role's work and returns its exit code.
func Run(ctx context.Context, o Options) int {
	r, err := newRole(o)
	if err != nil {
		fmt.Fprintf(o.Err, "mqlab role: %v\n", err) //nolint:errcheck // nowhere left to say it
		return ExitUsage
	}
	return r.run(ctx)
}

// role is one process run.
type role struct {
	o      Options
	lab    *labs.Lab
	step   labs.Step
	driver brokers.Driver
	dest   brokers.Destination
	log    *log
	gate   *gate.Client
	client string // how the broker's own tools show this process

	connected chan struct{} // closed when the client is
	program   atomic.Int64  // the process group of a foreign program; 0: none
}

func newRole(o Options) (*role, error) {
	lab, err := o.load()
	if err != nil {
		return nil, err
	}
	r := &role{lab: lab, connected: make(chan struct{})}
	if r.driver, err = o.Registry.Driver(lab.Product); err != nil {
		return nil, err
	}
	if o.Folder == "" { // the runner has checked its own
		if err := lab.Check(r.driver); err != nil {
			return nil, err
		}
	}
	for _, s := range lab.Scenario.Steps {
		if s.LoggedRole() == o.Role && (o.Step == "" || o.Step == s.Name) {
			r.step = s
			break
		}
	}
	if r.step.Name == "" {
		return nil, fmt.Errorf("the lab %s has no step %s with the role %s", o.Lab, o.Step, o.Role)
	}
	if r.step.Until != nil && o.Received == 0 {
		o.Received = r.step.Until.Received
	}
	if o.Address.IsZero() && o.Role != labs.RoleInspectDB {
		return nil, fmt.Errorf("no broker address: set %s", EnvBroker)
	}
	if !o.Address.IsZero() && o.Address.Scheme() != r.driver.Scheme() {
		return nil, fmt.Errorf("the address in %s is one of %s, not of %s", EnvBroker, o.Address.Scheme(), r.driver.Scheme())
	}
	r.dest = lab.Scenario.DestinationOf(o.Run)
	r.o = o
	r.client = "mqlab " + r.step.Name + " " + o.Run
	r.log = newLog(o.Out, o.Role, lab.Product, lab.Name)
	return r, nil
}

// load reads the lab: that of a run as the runner has recorded it, else that of
// the catalogue.
func (o *Options) load() (*labs.Lab, error) {
	if o.Folder == "" {
		return o.Catalogue.Load(o.Lab)
	}
	rec, err := evidence.LoadRecord(o.Folder)
	if err != nil {
		return nil, err
	}
	o.Run, o.Store = rec.Run, o.Folder
	return evidence.Recorded(rec)
}

func (r *role) run(ctx context.Context) int {
	g, err := gate.Dial(ctx, r.step.Name, func(err error) {
		r.killProgram()
		r.o.Exit(ExitGateLost) // at once: without its gate a role must not go on
	})
	if err != nil {
		r.end(err)
		return ExitGateLost
	}
	r.gate = g
	working, stop := context.WithCancel(ctx)
	cutting := make(chan struct{})
	go func() { // ends with the work
		defer close(cutting)
		r.cut(working)
	}()
	err = r.work(ctx)
	stop()
	<-cutting
	return r.end(errors.Join(err, g.Close()))
}

// cut breaks the connections whenever the runner asks for it, from the moment
// when the client is connected: before that there is nothing to cut.
func (r *role) cut(ctx context.Context) {
	select {
	case <-ctx.Done():
		return
	case <-r.connected:
	}
	for {
		select {
		case <-ctx.Done():
			return
		case <-r.gate.Cutting():
		}
		n, err := cutConnections(r.gate.Address())
		pairs := []labs.Pair{number("connections", int64(n))}
		if err != nil {
			pairs = append(pairs, labs.Pair{Key: "error", Value: err.Error()})
		}
		r.log.line("cut", pairs...)
	}
}

func (r *role) work(ctx context.Context) error {
	switch r.step.RoleName() {
	case labs.RoleSetup:
		return r.setup(ctx)
	case labs.RoleProducer:
		return r.produce(ctx)
	case labs.RoleRelay:
		return r.relay(ctx)
	case labs.RoleReconcile:
		return r.reconcile(ctx)
	case labs.RoleArchive:
		return r.archive(ctx)
	case labs.RoleRedrive:
		return r.redrive(ctx)
	case labs.RoleOutput:
		return r.readOutput(ctx)
	case labs.RoleTools:
		return r.inspectTools(ctx)
	case labs.RoleProgram:
		return r.command(ctx)
	case labs.RoleConsumer:
		return r.consume(ctx)
	}
	if r.step.Inspect != "" {
		return r.inspectProbe(ctx)
	}
	return r.inspectDB(ctx)
}

// end turns an error into the role's last line and its exit code.
func (r *role) end(err error) int {
	if err == nil {
		return ExitDone
	}
	fmt.Fprintf(r.o.Err, "mqlab role %s: %v\n", r.o.Role, err) //nolint:errcheck // nowhere left to say it
	code, kind := ExitFailed, "error"
	switch {
	case errors.Is(err, brokers.ErrConnectionLost), errors.Is(err, brokers.ErrAckUnanswered):
		code, kind = ExitConnectionLost, "connection_lost"
	case errors.Is(err, designs.ErrDatabaseLost):
		kind = "database_lost"
	case errors.Is(err, errSilent):
		kind = "silent"
	case errors.Is(err, errEndedEarly):
		kind = "ended_early"
	case errors.Is(err, brokers.ErrNotFound):
		code, kind = ExitRefused, "not_found"
	case errors.Is(err, brokers.ErrRefused), errors.Is(err, brokers.ErrAckRefused), errors.Is(err, brokers.ErrUnroutable):
		code, kind = ExitRefused, "refused"
	}
	r.log.line("failed", labs.Pair{Key: "errorType", Value: kind}, labs.Pair{Key: "error", Value: err.Error()})
	return code
}

// stopSignals delivers SIGTERM and SIGINT; stop ends the watching.
func stopSignals() (came <-chan os.Signal, stop func()) {
	c := make(chan os.Signal, 1)
	signal.Notify(c, syscall.SIGTERM, syscall.SIGINT)
	return c, func() { signal.Stop(c) }
}
