package runner

import (
	"context"
	"errors"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// outlook is what the broker said last, with the times that tell what that is
// worth: an answer counts only if it was asked for after the last change.
type outlook struct {
	state   brokers.State
	err     error
	asked   time.Time     // zero when a new answer is due
	took    time.Duration // for the last answer
	changed time.Time     // when something last happened that can change the numbers
	empty   time.Time     // since when every answer says that nothing is left
	drained time.Time     // when the destination was last found drained, unless somebody sends again
}

// moved notes that the broker's numbers can be others now.
func (o *outlook) moved() { o.changed = time.Now() }

// pause is how long the broker is left alone between two questions: twice as long as an
// answer takes, but not for ever, and the longer the less happens. After one that says
// that nothing is left, only one that comes settle later counts.
func (o *outlook) pause() time.Duration {
	if o.empty.After(o.changed) {
		return settle
	}
	return max(pollEvery, min(2*o.took, quietTime), min(time.Since(o.changed)/8, settle))
}

// look is the broker's answer, asked for again if it is too old to count.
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

// ask asks the broker, bounded.
func (x *execution) ask(ctx context.Context) (brokers.State, error) {
	if x.down {
		return brokers.State{}, errDown
	}
	ctx, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	return brokers.Look(ctx, x.inspector, x.dest)
}

// isDrained reports whether two answers, at least settle apart and with no
// change since the first, say that nothing is left.
func (x *execution) isDrained(ctx context.Context) bool {
	st, err := x.look(ctx)
	switch {
	case err != nil || st.Left != 0:
		x.empty = time.Time{}
	case x.empty.IsZero() || x.empty.Before(x.changed):
		x.empty = x.asked
	case x.asked.Sub(x.empty) >= settle:
		x.drained = x.asked
		return true
	}
	return false
}
