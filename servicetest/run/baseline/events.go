package baseline

import (
	"context"
	"maps"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// LearnEvents finds the program's events in the baseline run, and the queues in which they stay.
func (p *Profiler) LearnEvents(ctx context.Context) error {
	p.addEvents()
	if err := p.learnUnmarked(ctx); err != nil {
		return err
	}
	if calibrator, ok := p.Source.(sources.Calibrator); ok {
		return calibrator.Calibrate(ctx)
	}
	return nil
}

// addEvents adds the events of the baseline run to the profile.
func (p *Profiler) addEvents() {
	p.Ledger.With(func(*ledger.Records) {
		var messages []*history.Message
		for _, m := range p.Trial.Messages {
			messages = append(messages, &m.Message)
		}
		p.Profile.Events = p.Profile.Events.With(messages)
	})
}

// learnUnmarked finds the events that mention no message. Unlike heartbeats, their number keeps
// step with the number of messages.
func (p *Profiler) learnUnmarked(ctx context.Context) error {
	t, each := p.Trial, history.Events{}
	outOfStep := func(to string, n int) bool { return t.Unmarked[to] != n*len(t.Messages) }
	p.Ledger.With(func(*ledger.Records) {
		for to, n := range t.Unmarked {
			each[to] = n / len(t.Messages)
		}
		maps.DeleteFunc(each, outOfStep)
	})
	pace := p.Clock.Since(t.Span.Began.Add(p.Profile.Startup)) / time.Duration(len(t.Messages))
	w := timing.Heartbeat(p.Profile, pace)
	for _, count := range []int{timing.Several, 1} {
		if len(each) == 0 {
			return nil
		}
		if _, err := p.sample(ctx, count, w); err != nil {
			return err
		}
		p.Ledger.With(func(*ledger.Records) { maps.DeleteFunc(each, outOfStep) })
	}
	p.Profile.Unmarked = each
	return nil
}
