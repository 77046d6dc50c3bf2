package loop

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Goal is what a run of the loop waits for.
type Goal struct {
	// Why completes "waiting for".
	Why string
	// Update gathers what Next needs to know, and keeps the program running. It may be nil.
	Update func(context.Context, State) error
	// Next proposes the next action, and changes nothing.
	Next func(State) Action
	// Look carries out the action of that name.
	Look func(context.Context)
	// Within ends the run after some of the program's time, and Limit after some real time. 0 is no bound.
	Within, Limit time.Duration
	// Patience says how long the loop waits for rest before it goes on anyway, because a thread may never sleep.
	// The default is timing.BusyHold.
	Patience func(State) time.Duration
	// Held is the ID of an instance whose handler is held up during the run, or 0.
	Held int
}

// State is what the loop knows before each action.
type State struct {
	Now         time.Time
	Elapsed     time.Duration // the real time of the run
	Passed      time.Duration // the same plus the skips of both clocks
	Nudged      time.Duration // the skips of the timers alone
	Skips       int
	LastSkip    time.Time     // when the program had reacted to the latest skip
	Reaction    time.Duration // how long that took
	Silence     Silence
	Clock       clock.Facts
	Ended       bool // the latest instance has ended
	Resting     bool // see package rest
	Restless    bool // the loop has run out of patience while waiting for rest
	Handshaking bool // a skip would fire the timeout of a connect
	Reacting    bool // the program has not been at rest since the latest skip
}

// Calm reports whether the loop has stopped waiting for rest.
func (s State) Calm() bool { return s.Resting || s.Restless }

// Silence is the time in which nothing has happened to a message.
type Silence struct {
	Began                 time.Time
	Real, Skipped, Nudged time.Duration
}

// Reason says why a run has ended.
type Reason int

// The reasons.
const (
	Failed   Reason = iota // with an error
	Met                    // the goal has stopped the run
	Expired                // see Goal.Within
	TimedOut               // see Goal.Limit
)

type verb int

const (
	sleep verb = iota // until an event, or for a tick
	watch             // for rest
	look
	skip
	stop
)

// Action is a step of the loop.
type Action struct {
	verb     verb
	why      string
	reason   Reason
	purpose  clock.Purpose
	length   time.Duration
	gap      time.Duration
	atRest   bool
	optional bool
}

// Sleep lets real time pass.
func Sleep() Action { return Action{length: timing.Tick} }

// Look calls Goal.Look.
func Look() Action { return Action{verb: look} }

// Stop ends the run.
func Stop() Action { return Action{verb: stop, reason: Met} }

// Skip lets some of the program's time pass once it is at rest, as fast as the clock's policy allows.
func Skip(p clock.Purpose, d time.Duration) Action {
	return Action{verb: skip, purpose: p, length: d, atRest: true}
}

// Hurry is a Skip that only saves time, so a program that never rests goes without it.
func Hurry(p clock.Purpose, d time.Duration) Action {
	a := Skip(p, d)
	a.optional = true
	return a
}

// AtRest delays an action until the program is at rest.
func (a Action) AtRest() Action {
	a.atRest = true
	return a
}

// After leaves some real time between two skips. Rest does not show that the broker still owes an answer.
func (a Action) After(gap time.Duration) Action {
	a.gap = gap
	return a
}

// For replaces Goal.Why for the time that an action takes.
func (a Action) For(why string) Action {
	a.why = why
	return a
}

// next decides what the loop does.
func next(s State, g Goal) Action {
	if s.Reacting {
		return Action{verb: watch}
	}
	proposed := g.Next(s)
	a := admit(s, proposed).For(proposed.why)
	switch {
	case a.verb == stop:
	case reached(s.Passed, g.Within):
		return Action{verb: stop, reason: Expired}
	case reached(s.Elapsed, g.Limit):
		return Action{verb: stop, reason: TimedOut}
	case g.Within > 0:
		a.length = min(a.length, g.Within-s.Passed)
	}
	return a
}

func reached(d, bound time.Duration) bool { return bound > 0 && d >= bound }

// admit returns a proposed action, or what must come before it.
func admit(s State, a Action) Action {
	possible, ready := a.verb != skip || s.Clock.Skips(a.purpose), s.Calm()
	if a.optional {
		if !possible {
			return Sleep()
		}
		ready = s.Resting
	}
	switch since := s.Now.Sub(s.LastSkip); {
	case since < a.gap:
		return Action{length: min(timing.Tick, a.gap-since)}
	case a.verb == skip && s.Handshaking:
		return Sleep()
	case a.atRest && !ready:
		return Action{verb: watch}
	case !possible:
		return Action{length: timing.LeastQuiet}
	}
	return a
}
