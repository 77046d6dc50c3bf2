// Package role implements mqlab's child processes, such as setup, producer, consumer, redrive
// and inspect-db. Each role writes structured log lines to standard output and waits at the
// checkpoints that the runner selects.
package role

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/labs/role/program"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
)

// The exit codes of a role.
const (
	ExitDone           = scenario.ExitDone
	ExitFailed         = scenario.ExitFailed
	ExitUsage          = scenario.ExitUsage
	ExitGateLost       = gate.ExitGateLost
	ExitConnectionLost = scenario.ExitConnectionLost
	ExitRefused        = scenario.ExitRefused
	ExitHalt           = gate.ExitHalt
)

// EnvBroker is the variable that holds the broker's address. The address may contain a
// password and must not appear on a command line.
const EnvBroker = scenario.EnvBroker

// Options are a role's command line.
type Options struct {
	Role      string // a name from scenario.Roles
	Lab       string // BROKER/NAME
	Step      string // default: the lab's first step with that role
	Run       string // the run ID; if empty, names on the broker get no suffix
	Store     string // the folder of the databases
	Received  int    // a consumer exits after this many deliveries; 0 means no limit
	Folder    string // the folder of an active run; overrides Lab, Run and Store
	Address   brokers.Address
	Sink      string            // the address of the external service
	Databases map[string]string // addresses, by name
	Peek      bool              // inspect-db reads while consumers are running

	Protocol  func(product string) *wire.Protocol // nil for a product without a proxy
	Catalogue *scenario.Catalogue
	Registry  *brokers.Registry
	Out, Err  io.Writer
	Exit      func(int) // os.Exit
}

// Run does the role's work and returns its exit code.
func Run(ctx context.Context, o Options) int {
	r, err := newRole(o)
	if err != nil {
		fmt.Fprintf(o.Err, "mqlab role: %v\n", err) //nolint:errcheck // standard error is the last resort
		return ExitUsage
	}
	return r.run(ctx)
}

// role is the state of a role process.
type role struct {
	o      Options
	lab    *scenario.Lab
	step   scenario.Step
	driver brokers.Driver
	dest   brokers.Destination
	log    *log
	gate   *gate.Client
	client string // the client name shown by the broker's tools

	connected chan struct{} // closed when the client has connected
	program   *program.Role // runs a step with a user's program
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
	if o.Folder == "" { // the runner has already checked a recorded lab
		if err := lab.Check(r.driver); err != nil {
			return nil, err
		}
	}
	for _, s := range lab.Scenario.Steps {
		nameMatches := o.Step == "" || o.Step == s.Name
		if s.LoggedRole() == o.Role && nameMatches {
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
	if o.Address.IsZero() && o.Role != scenario.RoleInspectDB {
		return nil, fmt.Errorf("no broker address: set %s", EnvBroker)
	}
	if !o.Address.IsZero() && o.Address.Scheme() != r.driver.Scheme() {
		return nil, fmt.Errorf("the address in %s has the scheme %s, expected %s", EnvBroker, o.Address.Scheme(), r.driver.Scheme())
	}
	r.dest = lab.Scenario.DestinationOf(o.Run)
	r.o = o
	r.client = "mqlab " + r.step.Name + " " + o.Run
	r.log = newLog(o.Out, o.Role, lab.Product, lab.Name)
	r.program = &program.Role{
		Lab: lab, Step: r.step, Run: o.Run, Folder: o.Folder,
		Driver: r.driver, Address: o.Address, Destination: r.dest, Protocol: o.Protocol,
		Decide: r.decide, Connected: r.connected, Log: r.log.line, Err: o.Err, Exit: o.Exit,
	}
	return r, nil
}

// load reads the lab from the run's record if Folder is set, and otherwise from the catalogue.
func (o *Options) load() (*scenario.Lab, error) {
	if o.Folder == "" {
		return o.Catalogue.Load(o.Lab)
	}
	rec, err := evidence.LoadRecord(o.Folder)
	if err != nil {
		return nil, err
	}
	o.Run, o.Store = rec.Run, o.Folder
	return evidence.Recorded(rec, o.Registry)
}

func (r *role) run(ctx context.Context) int {
	g, err := gate.Dial(ctx, r.step.Name, func(err error) {
		r.program.Kill()
		r.o.Exit(ExitGateLost) // a role must not continue without its gate
	})
	if err != nil {
		r.end(err)
		return ExitGateLost
	}
	r.gate, r.program.Gate = g, g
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

// cut waits until the client has connected, then breaks the connections on each request from
// the runner.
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
		pairs := []scenario.Pair{number("connections", int64(n))}
		if err != nil {
			pairs = append(pairs, scenario.Pair{Key: "error", Value: err.Error()})
		}
		r.log.line("cut", pairs...)
	}
}

func (r *role) work(ctx context.Context) error {
	roles := map[string]func(context.Context) error{
		scenario.RoleSetup:     r.setup,
		scenario.RoleProducer:  r.produce,
		scenario.RoleRelay:     r.relay,
		scenario.RoleReconcile: r.reconcile,
		scenario.RoleArchive:   r.archive,
		scenario.RoleRedrive:   r.redrive,
		scenario.RoleOutput:    r.readOutput,
		scenario.RoleTools:     r.inspectTools,
		scenario.RoleProgram:   r.program.Consume,
		scenario.RoleConsumer:  r.consume,
	}
	if run, ok := roles[r.step.RoleName()]; ok {
		return run(ctx)
	}
	if r.step.Inspect != "" {
		return r.program.Inspect(ctx)
	}
	return r.inspectDB(ctx)
}

// end turns an error into the role's last line and its exit code.
func (r *role) end(err error) int {
	if err == nil {
		return ExitDone
	}
	fmt.Fprintf(r.o.Err, "mqlab role %s: %v\n", r.o.Role, err) //nolint:errcheck // standard error is the last resort
	code, kind := ExitFailed, "error"
	switch {
	case errors.Is(err, brokers.ErrConnectionLost), errors.Is(err, brokers.ErrAckUnanswered):
		code, kind = ExitConnectionLost, "connection_lost"
	case errors.Is(err, designs.ErrDatabaseLost):
		kind = "database_lost"
	case errors.Is(err, program.ErrSilent):
		kind = "silent"
	case errors.Is(err, program.ErrEndedEarly):
		kind = "ended_early"
	case errors.Is(err, brokers.ErrNotFound):
		code, kind = ExitRefused, "not_found"
	case errors.Is(err, brokers.ErrRefused), errors.Is(err, brokers.ErrAckRefused), errors.Is(err, brokers.ErrUnroutable):
		code, kind = ExitRefused, "refused"
	}
	r.log.line("failed", scenario.Pair{Key: "errorType", Value: kind}, scenario.Pair{Key: "error", Value: err.Error()})
	return code
}

// stopSignals subscribes to SIGTERM and SIGINT until stop is called.
func stopSignals() (came <-chan os.Signal, stop func()) {
	c := make(chan os.Signal, 1)
	signal.Notify(c, syscall.SIGTERM, syscall.SIGINT)
	return c, func() { signal.Stop(c) }
}
