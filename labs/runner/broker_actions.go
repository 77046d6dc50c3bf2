package runner

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
)

// actTimeout limits a broker action. Stopping and starting have their own, shorter timeouts.
const actTimeout = 4 * time.Minute

// act performs a step's action on the broker or on a client's connections. Starting a broker takes
// seconds, so the action runs in a goroutine and posts an event when done. The run's deadlines are
// suspended meanwhile: a slow broker start must not fail the lab.
func (x *execution) act(ctx context.Context, s *stepRun) {
	x.ev.Note(evidence.Moment{Kind: "act", Step: s.Name, Do: s.Broker})
	if s.Broker == scenario.Cut {
		if client := x.steps[x.sc.Index(s.Client)]; !client.active() {
			x.ev.Spoil("%s: %s has no connections to cut: the step is not running", s.Name, s.Client)
			x.stepEnded(ctx, s, exit{code: 1})
			return
		}
		x.cut(s)
		return // wasCut ends the step when the client logs the cut
	}
	a := brokers.Act(s.Broker)
	act := func(ctx context.Context) error { return x.Control.Act(ctx, a) }
	switch s.Broker {
	case scenario.Set:
		act = func(ctx context.Context) error {
			return x.Driver.(brokers.Setter).Set(ctx, x.Control.Origin().Address, s.Changes) // Check verified the type
		}
	case scenario.Rewind:
		act = func(ctx context.Context) error { return x.move(ctx, x.ev.Record.Started) }
	case scenario.Skip:
		act = func(ctx context.Context) error { return x.move(ctx, time.Time{}) }
	default:
		x.down = true
	}
	bounded, cancel := context.WithTimeout(ctx, cmp.Or(s.Timeout.Std(), actTimeout))
	began := time.Now()
	x.acting++
	go func() { // limited by the context
		defer cancel()
		err := act(bounded)
		x.events.post(func() {
			x.acting--
			x.extend(time.Since(began))
			x.acted(ctx, s, a, err)
		})
	}()
}

// move sets the consumers' read position. Check has verified that the driver is a Mover.
func (x *execution) move(ctx context.Context, since time.Time) error {
	return x.Driver.(brokers.Mover).Move(ctx, x.Control.Origin().Address, x.dest, since)
}

// cut asks the client to break its connections. If the client has not connected to the gate yet,
// advance tries again.
func (x *execution) cut(s *stepRun) {
	client := x.steps[x.sc.Index(s.Client)]
	s.told = !s.ended && client.guest != nil && client.guest.Cut() == nil
}

// cuts lists the steps that wait for their client to be cut.
func (x *execution) cuts() []*stepRun {
	return slices.DeleteFunc(slices.Clone(x.steps), func(s *stepRun) bool {
		return s.Broker != scenario.Cut || !s.active()
	})
}

// acted completes a broker action. When the broker comes back, the runner reconnects: the process
// or the network route may be new, and a paused broker may have dropped the connection.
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
			x.ev.Spoil("%s: query the broker's state: %v", s.Name, err)
			e.code = 1
		}
	}
	x.stepEnded(ctx, s, e)
}

// errDown is the result of a query while the scenario has taken the broker down.
var errDown = errors.New("the broker is down")

// wasCut ends the steps that wait for the client to be cut. A non-empty why describes a failure
// and spoils the run.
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
