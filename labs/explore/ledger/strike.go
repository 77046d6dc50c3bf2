package ledger

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// errStruck keeps a command of a struck program from reaching the broker.
var errStruck = errors.New("a fault has struck")

// errLinger holds a thread at the place of a kill; see Watcher.linger.
var errLinger = errors.New("a fault is about to strike")

// strike is the state of a fault that waits for its place.
type strike struct {
	ledger *Ledger
	trial  *Trial

	armed     bool                     // the driving goroutine waits for the strike
	reached   func(moment.Moment) bool // nil: the fault cannot strike any more
	passed    string                   // the moment after which the fault is to strike
	stopTimer func() bool              // nil unless the fault strikes by the clock
	sent      chan struct{}            // closed when all messages are in the source; deliveries wait for it
	batching  bool                     // fetches come back empty until all messages are in the source
	awaited   int                      // deliveries that the program's first action waits for
	together  int                      // requests that go out at the same time
	lags      bool                     // a commit covers only earlier messages
	part      int                      // see moment.Moment
	holds     holds
	linger    time.Duration            // see Watcher.linger; 0 if the fault strikes at once
	lingering bool                     // the current moment is the place
	failed    moment.Moment            // the write to a file that has just failed
	again     func(moment.Moment) bool // finds the moment of a second kill; may be nil
}

// Arm makes a trial the current trial, and starts a new line for count messages. Deliveries wait
// until release is called.
func (r *Records) Arm(t *Trial, count int, p *history.Profile) (release func()) {
	sent := make(chan struct{})
	r.Current, t.Line, t.Fed = t, nil, len(t.Messages)
	r.Queue.Fetch = nil
	t.strike = strike{
		ledger:   r.ledger,
		trial:    t,
		armed:    true,
		sent:     sent,
		batching: count > 1,
		lags:     p.Rhythm.Lags,
		holds:    holds{length: timing.HoldOf(p), behind: p.Source.DetachedAcks, done: map[string]bool{}},
	}
	if i := r.Latest(); i != nil {
		i.desk.last = ""
	}
	r.mode.arm(&t.strike, count, p)
	if t.killsInFlight() {
		t.strike.linger = timing.InFlight(p)
	}
	if t.Fault.Halt.Stall {
		t.strike.linger = timing.LeastQuiet
	}
	if t.Kind != "" {
		t.strike.reached = t.Fault.Halt.Place().Finder()
	}
	if then := t.Fault.Then; then.Before != "" {
		t.strike.again = labs.Strike{Moment: then}.Place().Finder()
	}
	return sync.OnceFunc(func() { close(sent) })
}

// Disarm keeps the current fault from striking.
func (r *Records) Disarm() {
	s := &r.Current.strike
	s.armed, s.reached = false, nil
	if s.stopTimer != nil {
		s.stopTimer()
	}
}

// DisarmSecondKill keeps the second kill of the current fault from striking after the recovery.
func (r *Records) DisarmSecondKill() { r.Current.strike.again = nil }

// pass puts a moment into the line. If the moment may happen, pass calls happen with the lock
// held. The error is errStruck, or the error by which a tap injects the fault.
func (w Watcher) pass(ctx context.Context, m moment.Moment, happen func(*Records, *Instance) error) error {
	_, err := w.attempt(ctx, m, happen)
	return err
}

// attempt is pass, and also reports whether a fault has struck before the moment.
func (w Watcher) attempt(
	ctx context.Context, m moment.Moment, happen func(*Records, *Instance) error,
) (hit bool, err error) {
	w.gather(ctx, m)
	var signalled *Instance
	var thawed chan struct{}
	proceed := func(r *Records) {
		err = happen(r, w.by(r))
		t := r.Current
		if m.Settles() && t.strike.passed == m.Verb && t.Fault.Halt.Delay == 0 && err == nil {
			t.strike.fire("after " + m.Verb)
		}
		if hit {
			err = cmp.Or(err, t.FaultKind().Refusal)
		}
	}
	w.ledger.With(func(r *Records) {
		by := w.by(r)
		if hit, err = r.Current.strike.admit(m, by); hit && by.Stopping {
			signalled = by
		}
		if err != nil {
			return
		}
		if hit || by.frozen {
			thawed = r.Current.overlap.thawed
		}
		if thawed == nil || m.Arrives() { // a message on its way still reaches the program
			thawed = nil
			proceed(r)
		}
	})
	if errors.Is(err, errLinger) {
		w.linger(ctx, m)
	}
	if thawed != nil {
		standStill(ctx, m, thawed)
		w.ledger.With(proceed)
	}
	if signalled != nil { // another thread may handle the signal
		timing.Until(ctx, w.ledger.Clock, timing.Reaction, signalled.Idle)
	}
	return hit, err
}

// admit lets a fault strike before a moment. The error is nil if the moment is to happen.
func (s *strike) admit(m moment.Moment, by *Instance) (hit bool, err error) {
	t := s.trial
	if by == nil || by.Killed {
		return false, errStruck
	}
	m.Time, m.Instance, m.Late = s.ledger.Clock.Now(), by.ID, m.Late || t.late(m)
	m.Own, m.Part = t.owns(m), t.partAt(m)
	m.Stack = by.Stacks.Take(m)
	s.ledger.records.Effort.add(m, by)
	if s.killsAgain(m, by) || t.failsAgain(m, by) || t.troubles(m, by) {
		return true, errStruck
	}
	if hit = t.join(m) && s.aim(m); s.lingering {
		s.lingering = false
		return true, errLinger
	}
	if !hit || t.FaultKind().Survivable {
		return hit, nil
	}
	return true, cmp.Or(t.FaultKind().Refusal, errStruck)
}

// failsAgain fails a write to a file that repeats a failed write at once. A runtime may flush its
// buffer again when it closes the file, and a broken disk would fail that write too.
func (t *Trial) failsAgain(m moment.Moment, by *Instance) bool {
	failed := t.strike.failed
	if failed.Thread == 0 || m.Thread != failed.Thread {
		return false
	}
	t.strike.failed = moment.Moment{}
	if m.String() != failed.String() || m.Time.Sub(failed.Time) > timing.NextStep {
		return false
	}
	by.Process.Fail(m.Thread)
	return true
}

// killsAgain carries out the second kill of a fault if a moment of the recovery is its place.
func (s *strike) killsAgain(m moment.Moment, by *Instance) bool {
	r, t := &s.ledger.records, s.trial
	if s.again == nil || by.ID != t.Timeline.Restart || !s.again(m) {
		return false
	}
	hit := &target{records: r, instance: by}
	hit.Kill()
	s.again, t.Again, r.Contact.Subscribed = nil, "before "+m.String(), false
	t.After, t.Before = cmp.Or(by.desk.last, t.After), &m
	t.note(history.Moment{Instance: by.ID, Status: hit.status}, "fault", string(t.Kind)+" "+t.Again)
	return true
}

// gather holds deliveries until all messages of the trial are in the source, and the program's
// first action until the program has as many messages as its prefetch allows.
func (w Watcher) gather(ctx context.Context, m moment.Moment) {
	var t *Trial
	var sent chan struct{}
	var waits bool
	w.ledger.With(func(r *Records) {
		t = r.Current
		sent, waits = t.strike.sent, t.strike.awaited > 0 && len(t.Line) > 0
	})
	switch {
	case m.Verb == moment.Delivery && sent != nil:
		<-sent
	case waits:
		timing.Until(ctx, w.ledger.Clock, timing.GatherTimeout, func() bool {
			return Read(w.ledger, func(*Records) bool { return t.strike.awaited <= 0 || t.Struck() })
		})
		w.ledger.With(func(*Records) { t.strike.awaited = 0 })
	}
}

// late reports whether a moment is work that no redelivery would make up for: the first work
// that mentions an acknowledged message, or any work when all messages are acknowledged.
func (t *Trial) late(m moment.Moment) bool {
	ours := t.Messages[t.Fed:]
	open := slices.ContainsFunc(ours, (*Message).open)
	return m.Works() && (!open || slices.ContainsFunc(ours, func(o *Message) bool {
		return !o.open() && len(o.work) == 0 && slices.Contains(m.Numbers, o.Number)
	}))
}

// join adds a moment to a trial, and reports whether the moment has become a part of the line.
func (t *Trial) join(m moment.Moment) bool {
	own := slices.ContainsFunc(m.Numbers, func(n string) bool { return t.all[n].trial == t })
	own = own || t.strike.lags && m.Verb == moment.Ack
	beforeTheLine := len(t.Line) == 0 && !m.Arrives() && !t.Fault.Halt.Starting && !t.Fault.Halt.Fetching
	switch {
	case t.Struck():
		t.Recovery = append(t.Recovery[:min(len(t.Recovery), timing.LongestLine)], m)
		return false
	case !own && !m.Works(), beforeTheLine, m.Part < t.Fault.Part-1:
		return false
	}
	t.Line = append(t.Line[:min(len(t.Line), timing.LongestLine)], m)
	return true
}

// aim follows the line to the fault's place, and reports whether the fault has struck before a moment.
func (s *strike) aim(m moment.Moment) bool {
	t, halt := s.trial, s.trial.Fault.Halt
	switch m, possible := t.FaultKind().Counts(m); {
	case s.reached == nil, !possible:
	case s.passed != "":
		return !m.Arrives() && !m.Provisional && s.fireBefore(m)
	case !s.reached(m):
	case halt.After == "" && s.linger > 0 && (m.Changes() || t.killsInFlight()):
		s.lingering, s.holds.active = true, true
	case halt.After == "":
		return s.fireBefore(m)
	default:
		s.passed = m.String()
		if delay := halt.Delay.Std(); delay > 0 {
			where := delay.String() + " after " + s.passed
			s.stopTimer = s.ledger.Clock.AfterFunc(delay, func() { s.ledger.With(func(*Records) { s.fire(where) }) })
		}
	}
	return false
}

func (s *strike) fireBefore(m moment.Moment) bool {
	struck := s.fire("before " + m.String())
	if struck {
		s.trial.Before = &m
	}
	return struck
}

// fire carries out a fault if the fault is still armed. The fault strikes the latest instance,
// although the last command of an ended instance may have led to the place.
func (s *strike) fire(where string) bool {
	if s.reached == nil {
		return false
	}
	r, t := &s.ledger.records, s.trial
	kind, at := t.FaultKind(), t.Line[len(t.Line)-1]
	hit := &target{records: r, instance: r.Latest(), at: at, status: "disturbed"}
	if kind.Strike != nil {
		kind.Strike(hit, at)
	}
	if !kind.WhenIdle && kind.Trouble != 0 {
		hit.cause(kind.Trouble)
	}
	if s.reached = nil; t.Missed != "" {
		return false
	}
	if kind.Error != "" && !kind.WhenIdle {
		t.erred(at, hit.instance)
	}
	t.note(history.Moment{Instance: hit.instance.ID, Status: hit.status}, "fault", string(t.Kind)+" "+where)
	t.Where, t.After = where, hit.instance.desk.last
	return true
}
