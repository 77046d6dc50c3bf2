package wait

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Only a look can show that the job is done, and that its open request no longer matters.
func TestOpenRequestOfAJobDelaysTheEndButNoLook(t *testing.T) {
	moved := time.Now()
	now := loop.State{Now: moved.Add(time.Second), Silence: loop.Silence{Began: moved, Real: time.Second}}
	o := outlook{State: ledger.State{Moved: moved}, profile: &history.Profile{Source: history.Traits{Jobs: true}}, slowCall: true}
	if got := o.next(now); got != loop.Look() {
		t.Errorf("before a look, the action is %+v", got)
	}
	o.looked = now.Now
	if got := o.next(now); got != loop.Sleep() {
		t.Errorf("with an open request, the action is %+v", got)
	}
	o.slowCall = false
	if got := o.next(now); got != loop.Stop().AtRest() {
		t.Errorf("after the answer, the action is %+v", got)
	}
}

func TestABusyProgramMayStillWorkOnARealMessage(t *testing.T) {
	o := outlook{profile: new(history.Profile), done: true, unnumbered: true}
	o.Uncommitted = 1
	if got := o.patience(); got != timing.ShortPatience(o.profile) {
		t.Errorf("the wait for rest ends after %s", got)
	}
}

// The late work may be due at a time of day, which a skip of the timers alone does not bring any closer.
func TestAFaultAwaitsItsPlaceOnTheWallClock(t *testing.T) {
	moved, p := time.Now(), &history.Profile{Lag: time.Second}
	now := loop.State{Now: moved.Add(timing.Promptly), Silence: loop.Silence{Began: moved, Real: timing.Promptly, Nudged: time.Minute}}
	o := outlook{profile: p, window: timing.Armed(p), lateWork: LateWork{Hurried: true, Measured: true}, done: true, looked: now.Now}
	o.Moved = moved
	for aiming, want := range map[bool]loop.Action{false: loop.Stop().AtRest(), true: loop.Sleep()} {
		o.Aiming = aiming
		if got := o.next(now); got != want {
			t.Errorf("while aiming is %t, the action is %+v", aiming, got)
		}
	}
}

func TestABusyStartGetsMorePatience(t *testing.T) {
	t.Parallel()
	o := outlook{profile: new(history.Profile), starting: true}
	if got := o.patience(); got <= timing.BusyHold {
		t.Errorf("time skips after %s of a worker's start", got)
	}
}

func TestTimeSkipsThroughTheBackOffOfAReconnection(t *testing.T) {
	t.Parallel()
	o := outlook{profile: new(history.Profile), busy: true}
	o.Serving = true
	skip, shared := loop.Hurry(clock.Shortcut, timing.Hurry).After(timing.HurryEvery), clock.Facts{InStep: true, OwnBroker: true}
	for name, c := range map[string]struct {
		clock   clock.Facts
		silence time.Duration
		want    loop.Action
	}{
		"after a while":      {shared, 2 * timing.Reaction, skip},
		"not at once":        {shared, timing.Promptly, loop.Sleep()},
		"with a real broker": {clock.Facts{InStep: true}, 2 * timing.Reaction, loop.Sleep()},
	} {
		if got := o.next(loop.State{Clock: c.clock, Silence: loop.Silence{Real: c.silence}}); got != c.want {
			t.Errorf("%s: the action is %+v", name, got)
		}
	}
}
