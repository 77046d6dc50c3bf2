package explore

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// learnEvents finds the program's events in the baseline run, and the queues in which they stay.
func (p *profiler) learnEvents(ctx context.Context) error {
	lag := p.profile.Lag
	if err := p.awaitOutbox(ctx); err != nil {
		return err
	}
	p.addEvents()
	if err := p.learnUnmarked(ctx); err != nil {
		return err
	}
	if len(p.profile.Events)+len(p.profile.Unmarked) == 0 { // the awaited publishes were heartbeats
		p.profile.Lag = lag
	}
	if calibrator, ok := p.source.(sources.Calibrator); ok {
		return calibrator.Calibrate(ctx)
	}
	return nil
}

// addEvents adds the events of the baseline run to the profile, and reports whether any is new.
func (p *profiler) addEvents() bool {
	known := len(p.profile.Events)
	p.ledger.With(func(*ledger.Records) {
		var messages []*history.Message
		for _, m := range p.trial.Messages {
			messages = append(messages, &m.Message)
		}
		p.profile.Events = p.profile.Events.With(messages)
	})
	return len(p.profile.Events) > known
}

// awaitOutbox waits for the first event of a program that looks like a publisher. Its relay may
// run so seldom that no instance would live to see it during the faults.
func (p *profiler) awaitOutbox(ctx context.Context) error {
	t, program := p.trial, p.supervisor.program
	published := func() bool {
		return ledger.Read(p.ledger, func(*ledger.Records) bool {
			// A heartbeat mentions no message either, but does not come once for each message.
			forEach := func(n int) bool { return n >= len(t.Messages) }
			unmarked := slices.ContainsFunc(slices.Collect(maps.Values(t.Unmarked)), forEach)
			return unmarked || len(t.Messages[len(t.Messages)-1].Published) > 0
		})
	}
	p.profile.Guesses.Publisher = ledger.Read(p.ledger, p.whyPublisher)
	needless := published() || p.profile.Guesses.Publisher == "" || p.profile.Settle > 0 || program.Ended()
	if needless || !timing.Until(ctx, p.clock, timing.OutboxWait, published) {
		return nil
	}
	p.profile.Lag = p.since(program.Started) // the relay's period at most
	_, err := p.waiter.await(ctx, timing.Settled(), t)
	return err
}

// whyPublisher returns the sign that the program publishes events, or "".
func (p *profiler) whyPublisher(r *ledger.Records) string {
	connections := p.supervisor.launcher.Accepted() - p.supervisor.accepted
	switch {
	case p.profile.Source.Outlet:
		return "the test has a broker for nothing else"
	case !p.profile.Source.Subscribes():
		return ""
	case plan.MentionsOutbox(p.profile.One):
		return "a write mentions an outbox"
	case r.Contact.Publisher:
		return "it has prepared to publish"
	case p.profile.Source.Multiplexed && connections > r.Latest().Subscriptions:
		return "it has a spare connection to the broker"
	}
	return ""
}

// learnUnmarked finds the events that mention no message. Unlike heartbeats, their number keeps
// step with the number of messages.
func (p *profiler) learnUnmarked(ctx context.Context) error {
	t, each := p.trial, history.Events{}
	outOfStep := func(to string, n int) bool { return t.Unmarked[to] != n*len(t.Messages) }
	p.ledger.With(func(*ledger.Records) {
		for to, n := range t.Unmarked {
			each[to] = n / len(t.Messages)
		}
		maps.DeleteFunc(each, outOfStep)
	})
	pace := p.since(t.Span.Began.Add(p.profile.Startup)) / time.Duration(len(t.Messages))
	w := timing.Heartbeat(p.profile, pace)
	for _, count := range []int{timing.Several, 1} {
		if len(each) == 0 {
			return nil
		}
		if _, err := p.sample(ctx, count, w); err != nil {
			return err
		}
		p.ledger.With(func(*ledger.Records) { maps.DeleteFunc(each, outOfStep) })
	}
	p.profile.Unmarked = each
	return nil
}
