// Package runner runs a lab. The runner starts the roles, decides arrivals at the gate, queries
// the broker's state and writes the evidence. The package is independent of any broker or
// provider.
package runner

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/scenario"
)

const (
	// stateTimeout limits a query to the broker.
	stateTimeout = 5 * time.Second
	// cleanTimeout limits the clean-up after a run.
	cleanTimeout = 5 * time.Second
	// pollEvery is the minimum interval between queries to the broker.
	pollEvery = 10 * time.Millisecond
	// slowestPoll is the interval between queries in a long wait.
	slowestPoll = 250 * time.Millisecond
	// settle is the minimum interval between the two readings that show a drained destination.
	settle = 50 * time.Millisecond
	// quietTime is how long all steps must be idle before the run counts as stuck. A busy database
	// causes shorter delays.
	quietTime = 500 * time.Millisecond
	// lastChance is how long an exiting role or broker may take to write its last output.
	lastChance = 2 * time.Second
)

// Runner runs labs on a broker. Its methods are safe for concurrent use.
type Runner struct {
	Driver  brokers.Driver
	Control brokers.Control
	Program []string // argv of mqlab's own executable
	Env     []string // the roles' base environment
	Root    string   // the folder of all runs
	State   string   // the folder for clean-up records
	Kept    bool     // mqlab started the broker but leaves it running
	// NoDatabase returns why the named database is unavailable, or "".
	NoDatabase func(name string) string
	// Database starts or finds a database server. Every name that the run creates there begins with
	// prefix.
	Database func(ctx context.Context, name, prefix string) (Database, error)
	Timeout  time.Duration // overrides the scenarios' timeouts unless 0
	Version  string        // mqlab's version
	Client   string        // the client library with its version
	// Watch, if not nil, returns an observer for a run. The run loop calls the observer with each
	// moment.
	Watch func(*scenario.Lab) func(evidence.Moment)
	// Hand asks the user for a decision at an interactive stop. Hand must return when ctx is done.
	Hand func(ctx context.Context, at Stop) Order
}

// Database is a database server that a run uses.
type Database struct {
	Address string
	Origin  string // how the server was provided
	Close   func(context.Context) error
}

// Skips returns why a lab cannot run on this broker, with the remedy, or "".
func (r *Runner) Skips(l *scenario.Lab) string {
	for _, need := range l.Needs(r.Driver) {
		if origin := r.Control.Origin(); slices.Contains(origin.Lacks, need) {
			return lacking(origin, need)
		}
	}
	for _, name := range l.Scenario.Databases() {
		if why := r.NoDatabase(name); why != "" {
			return why
		}
	}
	return ""
}

// lacking names a capability that a broker lacks, and the flag that brings a broker with it.
func lacking(origin brokers.Origin, need brokers.Capability) string {
	kind, remedy := origin.Provider, "real"
	if origin.Simulated() {
		kind = "simulated"
	}
	if need == brokers.Network {
		remedy = "container"
	}
	meanings := map[brokers.Capability]string{
		brokers.Durable: "storage that survives a kill",
		brokers.Quorum:  "replicated queues",
		brokers.Network: "a network that can be cut",
		brokers.Setup:   "settings that can be changed",
	}
	return fmt.Sprintf("the lab requires %s, which the %s broker lacks; use --broker %s", meanings[need], kind, remedy)
}

// Run runs a lab and returns the evidence, which the caller judges and seals. An error means that
// there is no run to judge. Cancellation of ctx and a broker crash are recorded as evidence, not
// returned as errors.
func (r *Runner) Run(ctx context.Context, l *scenario.Lab) (*evidence.Folder, error) {
	id := strings.ToLower(rand.Text()[:10])
	started := time.Now()
	var watch func(evidence.Moment)
	if r.Watch != nil {
		watch = r.Watch(l)
	}
	e, err := evidence.New(r.Root, l, id, started, watch)
	if err != nil {
		return nil, err
	}
	e.Record.Broker = r.Control.Origin()
	e.Record.Version = r.Version
	e.Record.Client = r.Client
	dest := l.Scenario.DestinationOf(id)
	record, err := r.remember(l, id, dest)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(e.Dir()))
	}
	inspector, err := r.Driver.OpenInspector(ctx, r.Control.Origin().Address)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("query the broker's state: %w", err), record.Remove(), os.RemoveAll(e.Dir()))
	}
	gateServer, err := gate.Listen(ctx)
	if err != nil {
		return nil, errors.Join(err, inspector.Close(), record.Remove(), os.RemoveAll(e.Dir()))
	}
	x := &execution{
		Runner:     r,
		lab:        l,
		sc:         &l.Scenario,
		dest:       dest,
		ev:         e,
		gateServer: gateServer,
		inspector:  inspector,
		events:     newEvents(),
	}
	x.layOut()
	x.run(ctx)
	close(x.events.over)
	if log := r.Control.Log(); len(log) > 0 && len(e.Record.Spoiled) > 0 {
		x.failed = errors.Join(x.failed, e.WriteFile(evidence.BrokerLogFile, log))
	}
	left := errors.Join(x.dismiss(), r.clean(ctx, dest, record), x.inspector.Close(), gateServer.Close())
	if left != nil {
		e.Record.Left = left.Error()
	}
	e.Record.Ended = time.Now().UTC()
	e.Record.Complete = !e.Record.Interrupted
	return e, errors.Join(x.failed, e.Write())
}

// outlived reports whether the broker keeps running after the runs.
func (r *Runner) outlived() bool { return r.Kept || r.Control.Origin().Adopted }

// clean removes the run's destination, then its leftover record. If the removal fails on a broker
// that keeps running, the record stays for the next run. A dead broker needs no clean-up.
func (r *Runner) clean(ctx context.Context, d brokers.Destination, record *process.Lock) error {
	select {
	case <-r.Control.Died():
		return record.Remove()
	default:
	}
	if d.Suffix == "" { // the destination belongs to the user
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanTimeout)
	defer cancel()
	err := r.Driver.Remove(ctx, r.Control.Origin().Address, d)
	if err != nil && r.outlived() {
		return errors.Join(fmt.Errorf("%s is still on the broker, and the next run there removes it: %w", d.OnWire(d.Name()), err), record.Close())
	}
	return record.Remove()
}

// argv returns a step's command line, which goes into the evidence and must not contain secrets.
// The role reads the scenario from the run folder, so edits to the lab's files cannot affect the
// run.
func (x *execution) argv(s scenario.Step) []string {
	folder := x.ev.Dir()
	if abs, err := filepath.Abs(folder); err == nil {
		folder = abs
	}
	return append(slices.Clip(x.Program), "role", s.LoggedRole(), "--step", s.Name, "--folder", folder)
}
