package loop

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// sampler looks at the running instances for a ledger.Meter.
type sampler struct {
	clock   *clock.Clock
	ledger  *ledger.Ledger
	profile *history.Profile
	open    map[request]span
	slow    map[string]int // by kind: how many requests in a row have stayed open for long
	held    atomic.Int32   // see Loop.Hold
}

// request is an open request that is about no message.
type request struct {
	kind string
	unit int
}

// span runs from the first sample that has shown a request to the latest.
type span struct{ first, last time.Time }

// sample looks at the program. A sample that confirms an earlier one also looks at mqlab's servers.
// A server may never sleep and a poll may never pause, so both count only early in the wait for rest, or while a
// worker starts. Its requests to the queue are never open, and it may need several answers before it can take a job.
func (s *sampler) sample(ctx context.Context, confirms bool, waited time.Duration) ledger.Sample {
	if s.awake() {
		return ledger.Sample{Awake: true}
	}
	early := waited < timing.ServersReact
	sample := ledger.Sample{Calling: s.calling(), Unread: s.unread(ctx)}
	if !early && !s.workerStarts() {
		return sample
	}
	if confirms {
		sample.Awake = !s.clock.AllAsleep()
	}
	if early {
		sample.Requests = ledger.Read(s.ledger, func(r *ledger.Records) int { return r.Queue.Requests })
	}
	return sample
}

func (s *sampler) workerStarts() bool {
	return s.profile.Source.Jobs && ledger.Read(s.ledger, func(r *ledger.Records) bool {
		i := r.Latest()
		return !i.Ended() && !i.Used && !i.Resting()
	})
}

// active is a short sample, which waits for nothing.
func (s *sampler) active() bool { return s.awake() || s.calling() }

func (s *sampler) awake() bool {
	if s.held.Load() > 0 {
		return true
	}
	return slices.ContainsFunc(ledger.Read(s.ledger, runningInstances), func(i *ledger.Instance) bool { return !i.Idle() })
}

func runningInstances(r *ledger.Records) []*ledger.Instance {
	return slices.DeleteFunc(slices.Clone(r.Instances), func(i *ledger.Instance) bool { return i.Ended() || i.Frozen() })
}

func (s *sampler) unread(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, timing.Tick)
	defer cancel()
	proxy := ledger.Read(s.ledger, func(r *ledger.Records) ledger.Proxy { return r.Proxy })
	return proxy.Drained(ctx) != nil
}

// calling reports whether the program waits for a server. A skip would fire the timeout of that request.
func (s *sampler) calling() (calling bool) {
	now := s.clock.Now()
	since, open := now.Add(-timing.Answer(s.profile)), map[request]span{}
	for _, m := range ledger.Read(s.ledger, func(r *ledger.Records) moment.Line { return r.Unanswered(since) }) {
		r := request{units.Kind(m), m.Unit}
		if m.About == nil {
			if isLongPoll := s.slow[r.kind] >= timing.CrashLoop; isLongPoll {
				continue
			}
			open[r] = span{cmp.Or(s.open[r].first, now), now}
		}
		calling = true
	}
	s.learnLongPolls(open)
	return calling
}

// learnLongPolls looks at the requests that are no longer awaited.
func (s *sampler) learnLongPolls(open map[request]span) {
	for r, seen := range s.open {
		if _, still := open[r]; still {
			continue
		}
		s.slow[r.kind]++
		if seen.last.Sub(seen.first) < timing.Promptly/2 {
			delete(s.slow, r.kind)
		}
	}
	s.open = open
}
