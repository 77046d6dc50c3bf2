// Package runner runs a lab: it starts the roles, opens and closes the gate, asks
// the broker for its numbers and writes the evidence. It knows no broker and no
// provider, and nothing but cmd/mqlab imports it.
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
	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

const (
	// stateTimeout bounds one question to the broker.
	stateTimeout = 5 * time.Second
	// cleanTimeout bounds the removal of what a run made on the broker.
	cleanTimeout = 5 * time.Second
	// pollEvery is the least pause between two questions while the runner waits for
	// something that only the broker can tell.
	pollEvery = 10 * time.Millisecond
	// settle is the least distance of the two readings that must agree before
	// a destination counts as drained.
	settle = 50 * time.Millisecond
	// quietTime is how long nothing must have happened before a run in which
	// everybody waits is taken for stuck; a database that is busy takes less.
	quietTime = 500 * time.Millisecond
	// lastChance is what a role or a broker that is ending gets to say why.
	lastChance = 2 * time.Second
)

// Runner runs labs on one broker. Its methods may be called from several
// goroutines.
type Runner struct {
	Driver  brokers.Driver
	Control brokers.Control
	Program []string // argv of mqlab's own executable
	Env     []string // the roles' environment without what the runner adds
	Root    string   // the folder of all runs
	State   string   // the folder of the records that a killed run leaves to the next one
	Kept    bool     // the broker goes on after the runs, though it was started for them
	// NoDatabase says why there is none of that name, or nothing.
	NoDatabase func(name string) string
	// Database brings up one that consumers need beside their files, or finds it. What
	// the run makes on it has a name that begins with prefix.
	Database func(ctx context.Context, name, prefix string) (Database, error)
	Timeout  time.Duration // instead of the scenarios' own; 0: theirs
	Version  string        // mqlab's own
	Client   string        // the client library with its version
	// Watch makes for each run what is told its moments, from the running
	// goroutine; it may be nil.
	Watch func(*labs.Lab) func(evidence.Moment)
	// Hand decides at the stops of a lab's change; it returns when ctx ends.
	Hand func(ctx context.Context, at Stop) Order
}

// Database is one that the consumers of a run use.
type Database struct {
	Address string
	Origin  string // where it comes from
	Close   func(context.Context) error
}

// Skips says why a lab cannot run on this broker, or nothing.
func (r *Runner) Skips(l *labs.Lab) string {
	for _, need := range l.Needs(r.Driver) {
		if slices.Contains(r.Control.Origin().Lacks, need) {
			return fmt.Sprintf("it requires %s, which %s lacks", need, r.Control.Origin())
		}
	}
	for _, name := range l.Scenario.Databases() {
		if why := r.NoDatabase(name); why != "" {
			return why
		}
	}
	return ""
}

// Run runs one lab to its end and returns the evidence, which the caller judges
// and seals. An error means that there is no run to judge; an interruption (the
// end of ctx) and a broker that dies are evidence, not errors.
func (r *Runner) Run(ctx context.Context, l *labs.Lab) (*evidence.Folder, error) {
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
	e.Record.Broker, e.Record.Version, e.Record.Client = r.Control.Origin(), r.Version, r.Client
	dest := l.Scenario.DestinationOf(id)
	record, err := r.remember(l, id, dest)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(e.Dir()))
	}
	inspector, err := r.Driver.OpenInspector(ctx, r.Control.Origin().Address)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("ask the broker for its numbers: %w", err), record.Remove(), os.RemoveAll(e.Dir()))
	}
	door, err := gate.Listen(ctx)
	if err != nil {
		return nil, errors.Join(err, inspector.Close(), record.Remove(), os.RemoveAll(e.Dir()))
	}
	x := &execution{Runner: r, lab: l, sc: &l.Scenario, dest: dest, ev: e, door: door, inspector: inspector, events: newEvents()}
	x.layOut()
	x.run(ctx)
	close(x.events.over)
	if log := r.Control.Log(); len(log) > 0 && len(e.Record.Spoiled) > 0 {
		x.failed = errors.Join(x.failed, e.WriteFile(evidence.BrokerLogFile, log))
	}
	left := errors.Join(r.clean(ctx, dest, record), x.inspector.Close(), door.Close())
	if left != nil {
		e.Record.Left = left.Error()
	}
	e.Record.Ended = time.Now().UTC()
	e.Record.Complete = !e.Record.Interrupted
	return e, errors.Join(x.failed, e.Write())
}

// outlived reports whether the broker goes on after the runs.
func (r *Runner) outlived() bool { return r.Kept || r.Control.Origin().Adopted }

// clean removes the run's destination and then its record, which stays for the
// next run where that fails. On a broker that died, or that ends with the run,
// there is nothing to remove.
func (r *Runner) clean(ctx context.Context, d brokers.Destination, record *process.Lock) error {
	select {
	case <-r.Control.Died():
		return record.Remove()
	default:
	}
	if d.Suffix == "" { // it is not the run's own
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

// argv is a step's command line. It holds no secret: it goes into the evidence.
// The role reads its scenario from the run's own folder, so that nothing that
// happens to the lab's files in the meantime changes the run.
func (x *execution) argv(s labs.Step) []string {
	folder := x.ev.Dir()
	if abs, err := filepath.Abs(folder); err == nil {
		folder = abs
	}
	return append(slices.Clip(x.Program), "role", s.LoggedRole(), "--step", s.Name, "--folder", folder)
}
