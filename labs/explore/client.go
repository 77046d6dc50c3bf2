package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/caller"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
)

// longestFailure bounds the description of a failed request, in characters.
const longestFailure = 200

// client makes the requests of a test. Each attempt has a goroutine, which close waits for.
type client struct {
	*shared
	supervisor *supervisor
	prober     *prober
	call       func(context.Context, labs.Fixture, caller.Guide) error
	patience   time.Duration
	running    sync.WaitGroup
	attempts   []openCall
}

// openCall is an attempt that may still wait for its answer.
type openCall struct {
	began  time.Time
	cancel context.CancelCauseFunc
}

var (
	errUnanswered = errors.New("no answer in half the time of --timeout")
	errFalseAck   = errors.New("the command of --request exits with 0 although the service has failed; with curl, add -f")
)

// begin begins an attempt. While two instances run, the odd lanes lead to the earlier instance.
func (c *client) begin(ctx context.Context, m *ledger.Message, lane int) {
	c.beginPart(ctx, m, m.Parcel.Fixture, lane)
}

func (c *client) beginPart(ctx context.Context, m *ledger.Message, request labs.Fixture, lane int) {
	to := ledger.Read(c.ledger, func(*ledger.Records) *ledger.Instance {
		latest, other := c.supervisor.program, c.supervisor.other
		if other != nil && other.Serves() && (lane%2 == 1 || !latest.Serves()) {
			return other
		}
		return latest
	})
	ctx, cancel := context.WithCancelCause(ctx)
	call := c.ledger.CallingPart(m, request.Part, to)
	c.attempts = append(c.attempts, openCall{c.clock.Now(), cancel})
	strangers := c.patience // without tracing, every port is a stranger's
	if c.profile.Traced() {
		strangers = timing.Misled(c.patience)
	}
	g := guide{
		connect: func(to netip.AddrPort) uint16 { return c.awaitPort(ctx, call, to, strangers) },
		send:    func() { call.Arrive(ctx) },
	}
	c.running.Go(func() {
		defer cancel(nil)
		switch err := c.perform(ctx, call, request, g); {
		case errors.Is(context.Cause(ctx), errUnanswered):
			call.Fail(errUnanswered.Error())
		case ctx.Err() != nil:
		case err == nil && caller.EndsInError(call.Replies()):
			c.ledger.Watcher(to).Refused(errFalseAck)
		case err == nil:
			call.Succeed(ctx)
		default:
			why := c.ledger.Hide(cmp.Or(caller.FailureIn(call.Replies()), err.Error()))
			call.Fail(fmt.Sprintf("%.*s", longestFailure, why))
		}
	})
}

// perform makes a request, and repeats the request while a new instance says that it is not ready.
func (c *client) perform(ctx context.Context, call *ledger.Call, request labs.Fixture, g guide) error {
	for began, attempts := c.clock.Now(), 1; ; attempts++ {
		err := c.call(ctx, request, g)
		if err == nil || c.since(began) > timing.WarmUp || ctx.Err() != nil ||
			!strings.HasPrefix(cmp.Or(caller.FailureIn(call.Replies()), err.Error()), "503") || !call.Rewind() {
			return err
		}
		timing.Until(ctx, c.clock, timing.RetryPause(attempts), func() bool { return false })
	}
}

// giveUp fails the attempts that have waited for a time, as a caller with a timeout does.
func (c *client) giveUp(after time.Duration) {
	for len(c.attempts) > 0 && c.since(c.attempts[0].began) > after {
		c.attempts[0].cancel(errUnanswered)
		c.attempts = c.attempts[1:]
	}
}

// guide is a caller.Guide.
type guide struct {
	connect func(netip.AddrPort) uint16
	send    func()
}

func (g guide) Connect(to netip.AddrPort) uint16 { return g.connect(to) }
func (g guide) Send()                            { g.send() }

// awaitPort waits until the instance of a call listens on a port, because a program may open its
// ports one by one. strangers bounds the wait for a port on which no instance has ever listened.
func (c *client) awaitPort(ctx context.Context, call *ledger.Call, to netip.AddrPort, strangers time.Duration) uint16 {
	port, began := to.Port(), c.clock.Now()
	timing.Until(ctx, c.clock, c.patience, func() bool {
		var settled, ours bool
		if port, settled, ours = call.Port(to.Port()); settled || ours {
			return settled
		}
		return !to.Addr().IsLoopback() || c.since(began) > strangers || accepts(ctx, to)
	})
	return port
}

func accepts(ctx context.Context, to netip.AddrPort) bool {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", to.String())
	if err == nil {
		conn.Close() //nolint:errcheck // nothing was written
	}
	return err == nil
}

// retry repeats the failed requests that are due. A conflict ends the attempts for a request whose
// work is complete, because many services answer a second copy that way.
func (c *client) retry(ctx context.Context, st ledger.State) {
	for _, m := range st.Failed {
		var due, conflict bool
		c.ledger.With(func(r *ledger.Records) {
			outdated := r.Current.FaultKind().Hazard == fault.Order // a service may refuse a message that has been overtaken
			due, conflict = m.Due(c.clock.Now()), m.Call.Attempts > 1 && (outdated || strings.HasPrefix(m.Call.Failure, "409"))
		})
		if !due || !st.Serving || st.Holding {
			continue
		}
		if conflict && c.complete(ctx, m) {
			continue
		}
		c.begin(ctx, m, 0)
	}
}

// complete ends the attempts for a request if its work is complete.
func (c *client) complete(ctx context.Context, m *ledger.Message) bool {
	c.prober.look(ctx)
	return ledger.Read(c.ledger, func(*ledger.Records) bool {
		m.Optional = c.prober.work().Finished(m)
		return m.Optional
	})
}

// close ends the open requests.
func (c *client) close() {
	for _, a := range c.attempts {
		a.cancel(nil)
	}
	c.running.Wait()
}
