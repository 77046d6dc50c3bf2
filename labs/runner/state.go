package runner

import (
	"context"
	"errors"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// stateCache holds the broker's latest state. The state is valid only if the query started after
// the last change.
type stateCache struct {
	state   brokers.State
	err     error
	asked   time.Time     // when the last query started; zero forces a new query
	took    time.Duration // latency of the last query
	polled  time.Time     // when the run loop last checked for the end
	changed time.Time     // time of the last event that can change the state
	empty   time.Time     // start of the current series of empty results
	drained time.Time     // when the destination was last found drained; reset when a sender starts
}

// moved invalidates the cached state.
func (o *stateCache) moved() { o.changed = time.Now() }

// nextPoll returns when the run loop must next check for the end of the run. Each change postpones
// the check, unless the logs are balanced. The interval grows while nothing changes.
func (x *execution) nextPoll() time.Time {
	shortest, longest := max(pollEvery, min(2*x.took, quietTime)), slowestPoll
	if x.awaitsFigure() { // the figure may have the awaited value only briefly
		longest = settle
	}
	switch {
	case x.empty.After(x.changed): // isDrained would ignore an earlier reading
		return x.polled.Add(settle)
	case x.polled.After(x.changed):
		return x.polled.Add(max(shortest, min(x.polled.Sub(x.changed)/2, longest)))
	case x.balanced():
		return x.changed
	}
	return x.changed.Add(shortest)
}

// look returns the broker's state, querying again if the cache is stale.
func (x *execution) look(ctx context.Context) (brokers.State, error) {
	if x.asked.Before(x.changed) || x.asked.IsZero() {
		x.asked = time.Now()
		x.state, x.err = x.ask(ctx)
		x.took = time.Since(x.asked)
		if errors.Is(x.err, brokers.ErrConnectionLost) && !x.ending {
			x.checkBroker(ctx)
			if !x.ending {
				x.ev.Spoil("the runner's own connection to the broker was lost: %v", x.err)
				x.end(syscall.SIGKILL)
			}
		}
	}
	return x.state, x.err
}

// ask queries the broker's state with a timeout.
func (x *execution) ask(ctx context.Context) (brokers.State, error) {
	if x.down {
		return brokers.State{}, errDown
	}
	ctx, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	return brokers.Look(ctx, x.inspector, x.dest)
}

// isDrained reports whether two queries found the destination empty, at least settle apart and
// with no change in between. A single query is enough if the logs are balanced.
func (x *execution) isDrained(ctx context.Context) bool {
	st, err := x.look(ctx)
	switch {
	case err != nil || st.Left != 0:
		x.empty = time.Time{}
	case x.balanced(), x.empty.After(x.changed) && x.asked.Sub(x.empty) >= settle:
		x.drained = x.asked
		return true
	case !x.empty.After(x.changed):
		x.empty = x.asked
	}
	return false
}
