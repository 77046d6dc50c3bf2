package loop

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// program is a process and its clock. It works until some time, and counts the skips that come before that.
type program struct {
	launch.Process
	busyUntil          time.Time
	skips, skipsAtWork int
}

func (p *program) Idle() (idle, alone bool) { return !time.Now().Before(p.busyUntil), false }
func (*program) Done() <-chan struct{}      { return nil }

type programsTime struct{ *program }

func (programsTime) Idle() bool              { return true }
func (programsTime) Err() error              { return nil }
func (programsTime) Reset()                  {}
func (t programsTime) Nudge(d time.Duration) { t.Skip(d) }

func (t programsTime) Skip(time.Duration) {
	t.skips++
	if idle, _ := t.program.Idle(); !idle {
		t.skipsAtWork++
	}
}

type drainedProxy struct{ ledger.Proxy }

func (drainedProxy) Drained(context.Context) error { return nil }

func loopOf(p *program) *Loop {
	l, profile := ledger.New(ledger.Config{Clock: timing.System{}}, probe.NewMatcher(new(scenario.Scenario))), new(history.Profile)
	l.With(func(r *ledger.Records) {
		r.Current, r.Proxy = r.Add(scenario.Injection{}), drainedProxy{}
		r.Started(&ledger.Instance{Process: p})
	})
	return New(&clock.Clock{Clock: timing.System{}, Time: programsTime{p}, Ledger: l, Profile: profile, Course: new(history.Course)}, l, profile)
}

func TestNoSkipHitsAProgramThatHasJustWoken(t *testing.T) {
	for name, c := range map[string]struct {
		purpose clock.Purpose
		update  time.Duration
	}{
		"a nudge":                    {clock.NextTimer, 0},
		"a skip after a slow update": {clock.Horizon, 10 * timing.Tick},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := new(program)
				wakeAtRest := func(_ context.Context, s State) error {
					if s.Resting && p.busyUntil.IsZero() {
						p.busyUntil = time.Now().Add(timing.Promptly)
						time.Sleep(c.update) // in fake time
					}
					return nil
				}
				skipOnce := func(s State) Action {
					if s.Skips > 0 {
						return Stop()
					}
					return Skip(c.purpose, time.Second)
				}
				_, err := loopOf(p).Run(t.Context(), Goal{Update: wakeAtRest, Next: skipOnce, Limit: time.Minute})
				if err != nil || p.skips != 1 || p.skipsAtWork != 0 {
					t.Errorf("%d of %d skips came amid the work, want 0 of 1; error: %v", p.skipsAtWork, p.skips, err)
				}
			})
		})
	}
}

func TestAStepWaitsForTheWorkAfterAHandshake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &program{busyUntil: time.Now().Add(timing.BusyHold / 2)}
		l, connect := loopOf(p), moment.Moment{Verb: moment.Send, Target: "127.0.0.1:4222", Connection: "socket:[1]"}
		watcher := l.ledger.Watcher(nil)
		watcher.Changed(t.Context(), connect, []byte("CONNECT {}\r\n"))
		defer time.AfterFunc(timing.BusyHold/4, func() { watcher.Answered(connect, []byte("+OK\r\n")) }).Stop()
		if err := l.Step(t.Context(), "a lease", clock.Horizon, time.Minute); err != nil || p.skips != 1 || p.skipsAtWork != 0 {
			t.Errorf("%d of %d skips came amid the work, want 0 of 1; error: %v", p.skipsAtWork, p.skips, err)
		}
	})
}

func TestOnlyALongPauseOfAnIdleProgramIsBookedAsIdle(t *testing.T) {
	for name, c := range map[string]struct {
		pause, work time.Duration
		idle        bool
	}{
		"a long pause":      {pause: 10 * time.Second, idle: true},
		"a short pause":     {pause: 2 * time.Second},
		"a program at work": {pause: 10 * time.Second, work: 9 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := loopOf(&program{busyUntil: time.Now().Add(c.work)})
				l.Pause(t.Context(), "nothing", c.pause)
				if idle := l.Waits()[0].Idle; c.idle != (idle > 0) || c.idle && idle < c.pause-time.Second {
					t.Errorf("%s of %s were idle", idle, c.pause)
				}
			})
		})
	}
}

func TestNoSkipHitsAThreadThatMqlabHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := new(program)
		l, began := loopOf(p), time.Now()
		time.AfterFunc(timing.ServersReact/2, l.Hold())
		err := l.Step(t.Context(), "a lease", clock.Horizon, time.Second)
		if waited := time.Since(began); err != nil || p.skips != 1 || waited < timing.ServersReact/2 {
			t.Errorf("%d skips have come after %s: %v", p.skips, waited, err)
		}
	})
}
