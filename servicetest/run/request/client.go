// Package request makes the requests of a test, and repeats them as a caller would.
package request

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/run/probes"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// longestFailure bounds the description of a failed request, in characters.
const longestFailure = 200

// Client has a goroutine for each attempt, which Close waits for.
type Client struct {
	Call       func(context.Context, scenario.Fixture, Guide) error
	Patience   time.Duration
	Clock      *clock.Clock
	Ledger     *ledger.Ledger
	Profile    *history.Profile
	Supervisor *instance.Supervisor
	Prober     *probes.Prober
	Learns     bool // this run is the survey

	running  sync.WaitGroup
	attempts []openCall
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

// Repeat begins another attempt at a message's latest request.
func (c *Client) Repeat(ctx context.Context, m *ledger.Message) { c.Begin(ctx, m, m.Parcel.Fixture, 0) }

// Begin begins an attempt. While two instances run, the odd lanes lead to the earlier instance.
func (c *Client) Begin(ctx context.Context, m *ledger.Message, request scenario.Fixture, lane int) {
	to := ledger.Locked(c.Ledger, func() *ledger.Instance { return c.instanceFor(lane) })
	ctx, cancel := context.WithCancelCause(ctx)
	call := c.Ledger.CallingPart(m, request.Part, to)
	c.attempts = append(c.attempts, openCall{c.Clock.Now(), cancel})
	strangers := timing.Misled(c.Patience)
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
		case c.isUsualRefusal(request.Part, call.Replies(), err):
			call.Succeed(ctx)
		case err != nil:
			call.Fail(c.Describe(call.Replies(), err))
		case EndsInError(call.Replies()):
			c.Ledger.Watcher(to).Refused(errFalseAck)
		default:
			call.Succeed(ctx)
		}
	})
}

// isUsualRefusal reports whether the program has refused a request that it takes only after a later message of its life
// cycle. A caller who retries does not hold that message back, so the life cycle goes on. err may be nil.
func (c *Client) isUsualRefusal(part int, answer []byte, err error) bool {
	if !c.Profile.Source.Retries || part >= len(c.Profile.Next) {
		return false
	}
	var status history.Word
	if err != nil {
		status = history.Word(failureStatus.FindString(c.Describe(answer, err)))
	}
	return ledger.Locked(c.Ledger, func() bool {
		usual := &c.Profile.Next[part].AfterRefusal
		if c.Learns {
			*usual = status
		}
		return status != "" && status == *usual
	})
}

var failureStatus = regexp.MustCompile(`^[45]\d\d\b`)

func (c *Client) instanceFor(lane int) *ledger.Instance {
	latest, other := c.Supervisor.Latest(), c.Supervisor.Other()
	if other == nil || !other.Serves() {
		return latest
	}
	if lane%2 == 1 || !latest.Serves() {
		return other
	}
	return latest
}

// Describe says why a call has failed: by the program's answer if that shows it, and otherwise by the caller's error.
func (c *Client) Describe(answer []byte, err error) string {
	return fmt.Sprintf("%.*s", longestFailure, c.Ledger.Hide(cmp.Or(FailureIn(answer), err.Error())))
}

// perform makes a request, and repeats it while a new instance says that it is not ready.
func (c *Client) perform(ctx context.Context, call *ledger.Call, request scenario.Fixture, g guide) error {
	for began, attempts := c.Clock.Now(), 1; ; attempts++ {
		err := c.Call(ctx, request, g)
		if err == nil || c.Clock.Since(began) > timing.WarmUp {
			return err
		}
		if !strings.HasPrefix(c.Describe(call.Replies(), err), "503") || !call.Rewind() {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-c.Clock.After(timing.RetryPause(attempts)):
		}
	}
}

// GiveUp fails the attempts that have waited for a time, as a caller with a timeout does.
func (c *Client) GiveUp(after time.Duration) {
	for len(c.attempts) > 0 && c.Clock.Since(c.attempts[0].began) > after {
		c.attempts[0].cancel(errUnanswered)
		c.attempts = c.attempts[1:]
	}
}

// guide is a Guide.
type guide struct {
	connect func(netip.AddrPort) uint16
	send    func()
}

func (g guide) Connect(to netip.AddrPort) uint16 { return g.connect(to) }

func (g guide) Send() { g.send() }

// awaitPort waits until the instance of a call listens on a port, because a program may open its
// ports one by one. strangers bounds the wait for a port on which no instance has ever listened.
func (c *Client) awaitPort(ctx context.Context, call *ledger.Call, to netip.AddrPort, strangers time.Duration) uint16 {
	port, began := to.Port(), c.Clock.Now()
	timing.Until(ctx, c.Clock, c.Patience, func() bool {
		var settled, ours bool
		port, settled, ours = call.Port(to.Port())
		if settled || ours {
			return settled
		}
		if !to.Addr().IsLoopback() || c.Clock.Since(began) > strangers {
			return true
		}
		return accepts(ctx, to)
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

// Retry repeats the failed requests that are due.
func (c *Client) Retry(ctx context.Context, st ledger.State) {
	if !st.Serving || st.Holding {
		return
	}
	for _, m := range st.Failed {
		due := ledger.Locked(c.Ledger, func() bool { return m.Due(c.Clock.Now()) })
		if due && !c.endsWithConflict(ctx, m) {
			c.Repeat(ctx, m)
		}
	}
}

// endsWithConflict ends the attempts for a request whose work is complete, if the service refuses it as a second copy
// or because it has been overtaken.
func (c *Client) endsWithConflict(ctx context.Context, m *ledger.Message) bool {
	call := ledger.Locked(c.Ledger, func() history.Call { return m.Call })
	conflict := strings.HasPrefix(call.Failure, "409") || ledger.Current(c.Ledger).FaultKind().Hazard == fault.Order
	if call.Attempts < 2 || !conflict {
		return false
	}
	c.Prober.Look(ctx)
	return ledger.Locked(c.Ledger, func() bool {
		m.Optional = c.Prober.Finished(m)
		return m.Optional
	})
}

// Close ends the open requests.
func (c *Client) Close() {
	for _, a := range c.attempts {
		a.cancel(nil)
	}
	c.running.Wait()
}
