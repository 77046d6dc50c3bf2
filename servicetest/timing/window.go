package timing

import (
	"cmp"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
)

// Window says how long nothing must have moved before the program is at rest.
type Window struct {
	Complete time.Duration // if every message is done
	Missing  time.Duration // otherwise
	Least    time.Duration // the part of Complete that nudges cannot replace; 0 rules nudges out
	Patience time.Duration // 0: the test's patience
	Hasty    bool          // do not wait for a commit by a slow timer
	// Leases is set if the wait goes on until the leases of a job queue have expired. Last is set
	// if the verdict rests on the wait.
	Leases, Last bool
	// Watch makes the wait last until a resting worker has shown its polls.
	Watch bool
	// Prompt ends the wait as soon as the program can be given a request and has no open request.
	Prompt bool
	// Deliveries and Ends cut the wait short: a malformed message has come so often, or the program
	// has ended so often. 0 means no limit.
	Deliveries, Ends int
}

func withMargin(d time.Duration) time.Duration { return d + d*marginPercent/100 }

// Baseline returns the window for a program that has not been measured.
func Baseline(p *history.Profile, patience time.Duration) Window {
	return Window{Complete: cmp.Or(p.Settle, leastSettle), Missing: cmp.Or(p.Settle, min(longSettle, patience))}
}

// Batch returns the window for a batch without a fault. A single message follows at once.
func Batch(p *history.Profile, single Window) Window {
	return Window{Complete: withMargin(p.Lag), Missing: single.Missing, Hasty: true}
}

// Armed returns the window in which a fault can still strike.
func Armed(p *history.Profile) Window {
	return Window{Complete: withMargin(p.Lag), Least: LeastQuiet, Missing: max(leastSettle, missingLags*p.Lag, p.Settle)}
}

// Recovery returns the window between two faults.
func Recovery(p *history.Profile) Window {
	if len(p.Unmarked) > 0 { // a late event would count for the next fault
		w := Armed(p)
		w.Leases = true
		return w
	}
	w := Window{Complete: withMargin(p.Lag), Least: LeastQuiet, Missing: periods*p.Lag + withMargin(p.Cold) + recoveryLooks, Hasty: true, Leases: true}
	if p.Source.Requests { // no redelivery shows that the restarted program has taken up its stored work
		w.Missing = max(w.Missing, leastSettle)
	}
	return w
}

// FollowUp returns the window for the message that shows whether a program has recovered. No fault
// has touched that message, so the wait ends soon after its work is done.
func FollowUp(p *history.Profile) Window {
	w := Recovery(p)
	w.Complete = min(w.Complete, NextStep)
	return w
}

// SecondInstance returns the window in which a second instance comes to rest. A lock of the first
// instance may keep the second instance from its work.
func SecondInstance(p *history.Profile) Window {
	w := Recovery(p)
	w.Hasty, w.Patience = false, ShortPatience(p)
	return w
}

// Woken returns the window in which a held handler finishes the work that it had in hand. That
// work may be a duplicate, so no probe shows its end.
func Woken(p *history.Profile, frozenForLong bool) Window {
	w, quiet := Recovery(p), NextStep+withMargin(p.Handling().Duration())
	if frozenForLong {
		quiet += Reaction
	}
	w.Least = quiet
	w.Complete, w.Missing, w.Patience = max(w.Complete, quiet), max(w.Missing, quiet), ShortPatience(p)
	return w
}

// Last returns the window of the last look.
func Last(p *history.Profile) Window {
	complete, missing := max(lateDuplicate, periods*p.Lag), max(leastSettle, missingLags*p.Lag)
	return Window{Complete: cmp.Or(p.Settle, complete), Missing: cmp.Or(p.Settle, missing), Leases: true, Last: true}
}

// Settled returns the window for a program that has just been active.
func Settled() Window { return Window{Complete: leastSettle, Missing: leastSettle} }

// Heartbeat returns a window that outlasts the interval of a heartbeat. pace is the time between
// two messages so far.
func Heartbeat(p *history.Profile, pace time.Duration) Window {
	quiet := max(leastSettle, p.Settle, withMargin(p.Lag), periods*pace)
	return Window{Complete: quiet, Missing: quiet}
}

// Hurries reports whether the clock may skip a part of a consumer's silence. need is the silence that
// the wait demands. Work outside the program needs real time.
func (w Window) Hurries(p *history.Profile, silence, need time.Duration) bool {
	handling := p.Handling()
	if ack := handling.Settlement(); ack > 0 {
		handling = handling[:ack+1]
	}
	least := NextStep + slack*handling.Duration()
	if least = max(least, withMargin(p.Outside)); w.Last {
		least = max(least, leastSettle, missingLags*p.Outside)
	}
	return need > leastSettle && silence > max(least, p.Settle)
}

// RealSilence returns the silence that no nudge can replace. pause bounds the pauses in the work of a nudged program.
func (w Window) RealSilence(p *history.Profile, pause time.Duration) time.Duration {
	return max(w.Least, withMargin(pause), p.Settle)
}

// Need returns the silence that the window demands.
func (w Window) Need(done bool) time.Duration {
	if done {
		return w.Complete
	}
	return w.Missing
}

// Unreadable returns the silence that is enough if a probe fails.
func (w Window) Unreadable() time.Duration { return min(w.Missing, max(leastSettle, w.Complete)) }

// CommitWait returns how long nothing must move before a program with uncommitted messages is at
// rest. The probe cannot show whether the program is still at work on a redelivery. If awaited is
// not 0, an armed fault may need the commit, and waits that long.
func (w Window) CommitWait(p *history.Profile, uncommitted int, awaited time.Duration) time.Duration {
	r := p.Rhythm
	work := Promptly + withMargin(r.Work*time.Duration(1+uncommitted/Several))
	switch {
	case uncommitted == 0:
		return 0
	case r.Timed && w.Hasty:
		return work
	case r.Lags:
		return work + withMargin(r.Period)
	}
	return cmp.Or(awaited, work+r.Period+ShortPatience(p))
}

// Malformed returns the window for a program with a malformed message. A failure that counts for
// the verdict gets the whole patience, and as many starts as a limit of attempts may need.
func Malformed(p *history.Profile, counts bool) Window {
	w := Armed(p)
	w.Hasty, w.Leases, w.Deliveries, w.Ends = true, true, EndlessDeliveries, history.ManyAttempts
	if !counts {
		w.Patience, w.Ends = ShortPatience(p), CrashLoop
	}
	if p.Source.Jobs { // each attempt waits for a lease, and job queues limit the attempts
		w.Deliveries, w.Ends = history.ManyAttempts, max(w.Ends, usualAttempts+1)
	}
	return w
}

// Between returns the window before the next message of a life cycle. No probe shows whether its predecessor is done.
func (w Window) Between(p *history.Profile) Window {
	if w.Complete = max(w.Complete, withMargin(p.Lag), p.Settle); p.One == nil {
		w.Complete = max(w.Complete, leastSettle)
	}
	return w
}
