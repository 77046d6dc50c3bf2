package runner

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// actTimeout bounds what a step does to the broker; its stop and its start have
// bounds of their own, which come before.
const actTimeout = 4 * time.Minute

// act does what a step says to the broker or to one client's connections. It
// goes on beside the loop, because a start takes seconds; its end is an event. The
// run's own bounds stand still meanwhile: how fast a broker starts is not the lab's.
func (x *execution) act(ctx context.Context, s *stepRun) {
	x.ev.Note(evidence.Moment{Kind: "act", Step: s.Name, Do: s.Broker})
	if s.Broker == labs.Cut {
		if client := x.steps[x.sc.Index(s.Client)]; !client.started || client.ended {
			x.ev.Spoil("%s: %s has no connections to cut: it does not run", s.Name, s.Client)
			x.stepEnded(ctx, s, exit{code: 1})
			return
		}
		x.cut(s)
		return // it ends with the client's line: see wasCut
	}
	a := brokers.Act(s.Broker)
	act := func(ctx context.Context) error { return x.Control.Act(ctx, a) }
	switch s.Broker {
	case labs.Set:
		act = func(ctx context.Context) error {
			return x.Driver.(brokers.Setter).Set(ctx, x.Control.Origin().Address, s.Changes) // the checker has seen that it can
		}
	case labs.Rewind:
		act = func(ctx context.Context) error { return x.move(ctx, x.ev.Record.Started) }
	case labs.Skip:
		act = func(ctx context.Context) error { return x.move(ctx, time.Time{}) }
	default:
		x.down = true
	}
	bounded, cancel := context.WithTimeout(ctx, cmp.Or(s.Timeout.Std(), actTimeout))
	began := time.Now()
	x.acting++
	go func() { // ends with the act, which its context bounds
		defer cancel()
		err := act(bounded)
		x.events.post(func() {
			x.acting--
			x.extend(time.Since(began))
			x.acted(ctx, s, a, err)
		})
	}()
}

// move sets where the readers go on; the checker has seen that the driver can.
func (x *execution) move(ctx context.Context, since time.Time) error {
	return x.Driver.(brokers.Mover).Move(ctx, x.Control.Origin().Address, x.dest, since)
}

// cut asks the client, again at the next tick if it has not come to the gate
// yet.
func (x *execution) cut(s *stepRun) {
	client := x.steps[x.sc.Index(s.Client)]
	s.told = !s.ended && client.guest != nil && client.guest.Cut() == nil
}

// cuts lists the steps that wait for their client to be cut.
func (x *execution) cuts() []*stepRun {
	return slices.DeleteFunc(slices.Clone(x.steps), func(s *stepRun) bool { return s.Broker != labs.Cut || !s.started || s.ended })
}

// acted is the end of an act. After a start the broker is a new one, after a
// connect a new way leads to it, and after a pause its side may have given up:
// the runner's own connection is made again.
func (x *execution) acted(ctx context.Context, s *stepRun, a brokers.Act, err error) {
	e := exit{}
	if err != nil {
		e.code = 1
		if !x.ending {
			x.ev.Spoil("%s: %v", s.Name, err)
		}
	}
	if err == nil && slices.Contains([]brokers.Act{brokers.Start, brokers.Restart, brokers.Resume, brokers.Connect}, a) {
		x.down = false
		fresh, err := x.Driver.OpenInspector(ctx, x.Control.Origin().Address)
		if err == nil {
			x.inspector.Close() //nolint:errcheck // its broker is gone
			x.inspector = fresh
		} else if !x.ending {
			x.ev.Spoil("%s: ask the broker for its numbers: %v", s.Name, err)
			e.code = 1
		}
	}
	x.stepEnded(ctx, s, e)
}

// errDown is the answer of a broker that the scenario has ended.
var errDown = errors.New("the broker is down")

// wasCut ends the steps that asked for a client to be cut; why says what went
// wrong, and then the run proves nothing.
func (x *execution) wasCut(ctx context.Context, client *stepRun, why string) {
	for _, s := range x.cuts() {
		if s.Client != client.Name {
			continue
		}
		e := exit{}
		if why != "" {
			e.code = 1
			x.ev.Spoil("%s: %s %s", s.Name, client.Name, why)
		}
		x.stepEnded(ctx, s, e)
	}
}
