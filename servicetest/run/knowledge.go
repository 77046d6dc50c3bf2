package run

import (
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/protect/harm"
	"github.com/mqlab/mqlab/servicetest/run/baseline"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// Knowledge is what earlier runs have learned about the program. It is a plain value, which no run changes. To save it, use
// encoding/gob, because JSON leaves out some fields of a moment.
type Knowledge struct {
	First int64         // the number of the first message in every run
	Wait  time.Duration // replaces the usual horizon, for a slow timer

	// These are known after the first start.
	Setup   history.Setup
	Starts  instance.Knowledge
	Groups  []wire.Subscription // in which the program reads its topics
	Loading time.Duration       // how long a start keeps a processor busy

	// These are known after the survey.
	Profile     history.Profile
	Ledger      *ledger.Knowledge
	Clock       clock.Facts
	Waits       wait.Knowledge
	Background  baseline.Background
	RowsLast    time.Duration // see probes.Retention
	Footprint   []byte        // only the waits read it
	Sending     time.Duration // the time that a message takes to send
	LastLine    moment.Line   // the latest moments without a fault
	EventServer string        // see probes.Prober
	Erased      []string      // the places that the survey's restart has emptied
	Tables      []string      // of the program's databases
	Edits       harm.Usual
	Tallies     []string // see upkeep.tallies
	Queue       store.Queue
	Logs        []string // that are exempt, and that a run without a fault writes
}

// Surveyed reports whether the program has had messages.
func (k Knowledge) Surveyed() bool { return k.Ledger != nil }

// knowledge returns what a closed run has learned.
func (r *running) knowledge() (k Knowledge, err error) {
	k = Knowledge{First: r.known.First, Wait: r.known.Wait, Setup: *r.Setup, Starts: r.Supervisor.Knowledge(), Loading: r.Supervisor.Loading()}
	r.Ledger.With(func(records *ledger.Records) { k.Groups = slices.Collect(maps.Keys(records.Contact.Groups)) })
	if !r.Ledger.HasMessages() {
		return k, nil
	}
	k.Ledger, k.Clock, k.Waits, k.Background = new(r.Ledger.Knowledge()), r.Clock.Facts(), r.Waiter.Known, r.Profiler.Background
	k.LastLine = ledger.Read(r.Ledger, func(records *ledger.Records) moment.Line { return records.Trials[0].Line })
	k.RowsLast, k.Sending, k.EventServer = r.Prober.Retention.Lasted, r.Feeder.Took(), r.Prober.EventServer()
	k.Logs = r.logs()
	if r.data != nil {
		k.Edits = r.data.Guard.Usual()
	}
	k.Tallies, k.Erased, k.Tables, k.Queue = r.known.Tallies, r.known.Erased, r.known.Tables, r.known.Queue
	if !r.known.Surveyed() { // all runs that are compared must leave out the same
		k.Tallies, k.Erased, k.Tables, k.Queue = r.upkeep.tallies(), r.erased, r.Done.Latest().Tables(), r.queue()
	}
	if k.Footprint = r.known.Footprint; k.Footprint == nil {
		k.Footprint, err = r.Done.Save()
	}
	return k, err
}
