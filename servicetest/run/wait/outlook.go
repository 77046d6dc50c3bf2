package wait

import (
	"time"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/run/loop"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// The reasons that several waits share.
const (
	forStart   = "the program to start"
	forWork    = "the program to finish its messages"
	forDelayed = "a message in the broker"
	forLease   = "a lease to expire"
	forHorizon = "the horizon"
	forCommit  = "the program to commit"
	// ForReconnect is also the reason of a fault that cuts a connection.
	ForReconnect = "the program to reconnect"
)

// outlook is what a finish knows before a step. Its methods are pure.
type outlook struct {
	ledger.State
	profile  *history.Profile
	window   timing.Window
	lateWork LateWork

	over         bool // a fault has struck, or the program has run out of time
	busy         bool // the program has work, or is about to get some
	done         bool // the probes show all awaited messages
	unnumbered   bool // see Waiter.Unnumbered
	broken       bool // a probe fails
	joining      bool // see instance.Supervisor.Joining
	killed       bool
	slowCall     bool         // an unfinished job waits for a server
	starting     bool         // the worker has connected, but has neither rested nor had a job
	measuring    bool         // the baseline run measures the program's timers, and so keeps real time
	sampling     bool         // the program works through a large sample
	recoversFrom fault.Hazard // empty before the strike
	commitWait   time.Duration
	roundTrip    time.Duration
	looked       time.Time
	lookTook     time.Duration

	delayedIn string        // the queue from which a message is expected back
	due       time.Duration // until it comes; 0 if no skip gets there
	retry     clock.Purpose // of that skip
}

func (o outlook) next(s loop.State) loop.Action {
	switch {
	case o.over:
		return loop.Stop()
	case o.killed, s.Silence.Began.After(o.Moved):
		return loop.Sleep()
	case o.awaitsNextPoll(s):
		return loop.Hurry(clock.NextTimer, min(timing.Promptly, timing.Armed(o.profile).Complete))
	case o.busy:
		return o.hurryWork(s)
	case o.window.Prompt:
		return loop.Stop()
	case s.Silence.Real+s.Silence.Skipped < max(timing.LeastQuiet, o.commitWait):
		return o.hurrySilence(s, o.commitWait)
	}
	return o.awaitSilence(s)
}

// awaitsNextPoll reports whether the program has just settled its messages, and their late work waits for a timer.
// A short skip then need not wait for the survey and the look.
func (o outlook) awaitsNextPoll(s loop.State) bool {
	switch {
	case !o.lateWork.Hurried, o.window.Least == 0, !o.Serving, !o.Subscribed, o.Holding, o.InHand:
		return false
	case len(o.Owed)+len(o.Calling)+len(o.Failed)+o.Uncommitted > 0:
		return false
	case s.Silence.Real < timing.Tick, s.Silence.Real > timing.LeastQuiet:
		return false
	}
	return s.Silence.Nudged < min(2*timing.Promptly, timing.Armed(o.profile).Complete)
}

// awaitSilence ends the wait once a look at the probes has followed a long enough silence.
func (o outlook) awaitSilence(s loop.State) loop.Action {
	need := o.window.Need(o.complete())
	if o.broken {
		need = o.window.Unreadable()
	}
	if o.silenceUntil(s, s.Now) >= need && !o.slowCall {
		if o.looked.Before(s.LastSkip) || o.silenceUntil(s, o.looked) < need {
			return loop.Look().AtRest()
		}
		return loop.Stop().AtRest()
	}
	pause := max(timing.LookPause(o.lookTook), timing.Backoff(s.Silence.Real))
	if o.looked.Before(o.Moved) || s.Now.Sub(o.looked) > pause {
		return loop.Look()
	}
	if o.broken {
		return loop.Sleep()
	}
	return o.hurrySilence(s, need)
}

// complete reports whether all awaited work is there. A fault's place on the path is awaited too, because a look may
// miss the last steps of a program that works after its ack.
func (o outlook) complete() bool {
	awaitsPlace := o.Aiming && o.lateWork.Hurried
	return o.done && !awaitsPlace
}

// silenceUntil returns the silence that counts at some time. Missing work always gets its whole wait on the wall clock.
func (o outlook) silenceUntil(s loop.State, t time.Time) time.Duration {
	silence := t.Sub(s.Silence.Began)
	switch {
	case !o.complete(), !o.lateWork.Measured, o.window.Least == 0:
	case silence >= o.window.RealSilence(o.profile, o.lateWork.Pause):
		silence += s.Silence.Nudged
	}
	return silence + s.Silence.Skipped
}

// hurrySilence shortens a silence in which the program only waits for its own timers.
func (o outlook) hurrySilence(s loop.State, need time.Duration) loop.Action {
	p, skipped := o.profile, s.Silence.Skipped
	if p.Source.Jobs || s.Silence.Real+skipped >= need { // a skip would end the timeouts of a job
		return loop.Sleep()
	}
	long := !o.measuring && o.window.Hurries(p, s.Silence.Real, need)
	if long && s.Clock.Skips(clock.Shortcut) {
		stride := min(timing.Stride(p, skipped), skipped, need-skipped).Truncate(time.Second)
		gap := timing.HurryEvery
		if s.Clock.SlowTimer && s.Clock.InStep { // its polls are short, as they are while it settles
			gap = o.roundTrip
		}
		return loop.Hurry(clock.Shortcut, max(timing.Hurry, stride)).After(gap)
	}
	switch {
	case o.window.Least == 0, s.Silence.Nudged >= need:
	case o.Uncommitted > 0:
		if long {
			return loop.Hurry(clock.NextTimer, timing.Hurry).After(timing.HurryEvery)
		}
	case o.lateWork.Hurried && !o.InHand:
		return loop.Hurry(clock.NextTimer, timing.Nudge(timing.Armed(p).Complete))
	}
	return loop.Sleep()
}

// hurryWork shortens the pauses of a program that still has work.
func (o outlook) hurryWork(s loop.State) loop.Action {
	switch {
	case !o.Serving:
		return instance.HurryJoin(s, o.joining)
	case o.Holding, s.Silence.Real < timing.LeastQuiet:
		return loop.Sleep()
	case o.InHand:
		return hurryTimers(s, timing.NextStep, o.sleepOfHandler(s))
	case o.due > 0:
		stride := min(o.due, timing.Stride(o.profile, s.Silence.Skipped))
		return loop.Skip(o.retry, stride).After(o.roundTrip)
	case o.backsOff(s):
		return loop.Hurry(clock.Shortcut, timing.Hurry).After(timing.HurryEvery)
	case o.awaitsPartitions() && s.Silence.Real > timing.NextStep:
		return hurryTimers(s, timing.Promptly, timing.HeartbeatWait)
	}
	return loop.Sleep()
}

// backsOff reports whether the program has been without its subscription for a while, and whether the broker's clock can
// skip along. Short skips then let a message or its queue expire only if real time would. They do not count against the
// program, because its wait may be one that no skip ends.
func (o outlook) backsOff(s loop.State) bool {
	isAway := o.Serving && !o.Subscribed && !o.InHand && s.Silence.Real > timing.Reaction
	return isAway && s.Silence.Skipped < timing.DefaultPatience && s.Clock.InStep && s.Clock.MovesBroker(clock.Shortcut)
}

// hurryTimers lets the timers skip in steps, up to some time in each silence.
func hurryTimers(s loop.State, step, most time.Duration) loop.Action {
	left := most - s.Silence.Nudged
	if left < timing.LeastQuiet {
		return loop.Sleep()
	}
	return loop.Hurry(clock.NextTimer, min(step, left)).After(timing.LeastQuiet)
}

// sleepOfHandler returns how far the timers may skip inside a handler: through its usual pause in a large sample, and
// through a short back-off after an error. Any more could fire a timeout, or use up the attempts at a lock.
func (o outlook) sleepOfHandler(s loop.State) time.Duration {
	switch {
	case s.Clock.Leased, s.Clock.Opaque:
		return 0
	case o.sampling:
		_, pause := o.profile.Handling().LongestPause()
		return pause
	case o.recoversFrom == fault.Errors:
		return timing.Reaction - s.Nudged + s.Silence.Nudged // once in each wait
	}
	return 0
}

// awaitsPartitions reports whether a struck program waits for a heartbeat or a back-off before it gets its messages.
func (o outlook) awaitsPartitions() bool {
	if !o.profile.Source.Commits || o.recoversFrom == "" {
		return false
	}
	return o.Owed != nil || !o.Subscribed
}

// patience returns the wait for rest. An unfinished job may be waiting for a processor, and no skip makes that faster.
// So may a new worker, where a skip would fire the timeouts of its start.
func (o outlook) patience() time.Duration {
	unfinished, mayBeUnfinished := o.InHand && !o.done, o.unnumbered && o.Uncommitted > 0
	if working := unfinished || mayBeUnfinished; working || o.starting {
		return timing.ShortPatience(o.profile)
	}
	return timing.BusyHold
}

// awaited completes "waiting for".
func (o outlook) awaited() string {
	switch {
	case !o.Serving:
		return forStart
	case !o.Subscribed:
		return ForReconnect
	case o.Holding:
		return ForHeldWrite
	case o.Calling != nil, o.Failed != nil:
		return "the answer to a request"
	case o.delayedIn != "":
		return forDelayed
	case o.Owed != nil:
		return forWork
	case o.Uncommitted > 0:
		return forCommit
	case o.done:
		return "a late duplicate"
	}
	return "late work"
}
