package run

import (
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"

	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/baseline"
	"github.com/mqlab/mqlab/labs/internal/run/clock"
	"github.com/mqlab/mqlab/labs/internal/run/instance"
	"github.com/mqlab/mqlab/labs/internal/run/wait"
)

// Knowledge is what earlier runs have learned about the program. It is a plain value, which no run changes. To save it, use
// encoding/gob, because JSON leaves out some fields of a moment.
type Knowledge struct {
	First int64 // the number of the first message in every run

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
	Tallies     []string      // see upkeep.tallies
}

// Surveyed reports whether the program has had messages.
func (k Knowledge) Surveyed() bool { return k.Ledger != nil }

// knowledge returns what a closed run has learned.
func (p *Parts) knowledge() (k Knowledge, err error) {
	k = Knowledge{First: p.known.First, Setup: *p.Setup, Starts: p.Supervisor.Knowledge(), Loading: p.Supervisor.Loading()}
	p.Ledger.With(func(r *ledger.Records) { k.Groups = slices.Collect(maps.Keys(r.Contact.Groups)) })
	if !p.Ledger.HasMessages() {
		return k, nil
	}
	k.Ledger, k.Clock, k.Waits, k.Background = new(p.Ledger.Knowledge()), p.Clock.Facts(), p.Waiter.Known, p.Profiler.Background
	k.LastLine = ledger.Read(p.Ledger, func(r *ledger.Records) moment.Line { return r.Trials[0].Line })
	k.RowsLast, k.Sending, k.EventServer = p.Prober.Retention.Lasted, p.Feeder.Took(), p.Prober.EventServer()
	k.Tallies, k.Erased = p.known.Tallies, p.known.Erased
	if !p.known.Surveyed() { // all runs that are compared must leave out the same
		k.Tallies, k.Erased = p.upkeep.tallies(), p.erased
	}
	if k.Footprint = p.known.Footprint; k.Footprint == nil {
		k.Footprint, err = p.footprint.Save()
	}
	return k, err
}
