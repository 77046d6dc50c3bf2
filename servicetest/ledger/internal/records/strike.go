package records

import (
	"cmp"
	"errors"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// ErrStruck keeps a command of a struck program from reaching the broker.
var ErrStruck = errors.New("a fault has struck")

// strike is the state of a fault that waits for its place.
type strike struct {
	records *Records
	trial   *Trial

	armed     bool                     // the driving goroutine waits for the strike
	reached   func(moment.Moment) bool // nil: the fault cannot strike any more
	passed    string                   // the moment after which the fault is to strike
	stopTimer func() bool              // nil unless the fault strikes by the clock
	sent      chan struct{}            // closed when all messages are in the source; deliveries wait for it
	batching  bool                     // fetches come back empty until all messages are in the source
	awaited   int                      // deliveries that the program's first action waits for
	together  int                      // requests that go out at the same time
	adding    int                      // jobs that a worker waits for, if the program adds them itself
	added     int                      // of those
	lags      bool                     // a commit covers only earlier messages
	part      int                      // see moment.Moment
	holds     Holds
	linger    time.Duration            // see Linger; 0 if the fault strikes at once
	lingered  int                      // the length of the line when its last moment began to linger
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
		records:  r,
		trial:    t,
		armed:    true,
		sent:     sent,
		batching: count > 1,
		lags:     p.Rhythm.Lags,
		holds:    holdsFor(p),
	}
	if i := r.Latest(); i != nil {
		i.handler.Last = ""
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
		t.strike.again = scenario.Strike{Moment: then}.Place().Finder()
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

// Admission says what becomes of a moment.
type Admission struct {
	Hit    bool            // a fault has struck before the moment
	Err    error           // nil if the moment is to happen
	Thawed <-chan struct{} // if not nil, the moment happens only once this is closed
	Linger *Linger         // the kill that is still to be carried out, or nil
}

// Admit puts a moment into the line, and lets a fault strike before it.
func (r Recorder) Admit(m moment.Moment) Admission {
	t, by := r.Current, r.By
	if !r.Alive() {
		return Admission{Err: ErrStruck}
	}
	m.Time, m.Instance = r.now(), by.ID
	if t.late(m) {
		m.Late = true
	}
	m.Own, m.Part = t.owns(m), t.partAt(m)
	m.Stack = by.Stacks.Take(m)
	by.handler.Spend(&r.Effort, m)
	if t.strikesAgain(m, by) {
		return Admission{Hit: true, Err: ErrStruck}
	}
	var a Admission
	if t.join(m) {
		a = t.strike.aim(m)
	}
	if a.Err != nil {
		return a
	}
	if m.Arrives() { // a message on its way still reaches a frozen program
		return a
	}
	if a.Hit || by.frozen {
		a.Thawed = t.overlap.thawed
	}
	return a
}

// strikesAgain lets a fault that has struck before prevent a further moment, and reports whether it has.
func (t *Trial) strikesAgain(m moment.Moment, by *Instance) bool {
	if t.strike.killsAgain(m, by) {
		return true
	}
	return t.failsAgain(m, by) || t.troubles(m, by)
}

// Alive reports whether the instance has started, and has not been killed.
func (r Recorder) Alive() bool { return r.By != nil && !r.By.Killed }

// Happened lets a fault strike right after an ack or an answer.
func (r Recorder) Happened(m moment.Moment) {
	t := r.Current
	atPlace := m.Settles() && t.strike.passed == m.Verb
	if atPlace && t.Fault.Halt.Delay == 0 {
		t.strike.fire("after " + m.Verb)
	}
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
	r, t := s.records, s.trial
	if s.again == nil || by.ID != t.Timeline.Restart {
		return false
	}
	if !s.again(m) {
		return false
	}
	hit := &target{records: r, instance: by}
	hit.Kill()
	s.again, t.Again, r.Contact.Subscribed = nil, "before "+m.String(), false
	t.After, t.Before = cmp.Or(by.handler.Last, t.After), &m
	t.note(history.Moment{Instance: by.ID, Status: hit.status}, "fault", string(t.Kind)+" "+t.Again)
	return true
}

// aim follows the line to the fault's place.
func (s *strike) aim(m moment.Moment) Admission {
	m, possible := s.trial.FaultKind().Counts(m)
	if s.reached == nil || !possible {
		return Admission{}
	}
	if s.passed != "" { // the fault strikes before the program's next step
		if m.Arrives() || m.Provisional {
			return Admission{}
		}
		return s.fireBefore(m)
	}
	if !s.reached(m) {
		return Admission{}
	}
	if s.trial.Fault.Halt.After != "" {
		s.fireAfter(m)
		return Admission{}
	}
	canBeOvertaken := m.Changes() || s.trial.killsInFlight()
	if s.linger > 0 && canBeOvertaken {
		s.holds.Active, s.lingered = true, len(s.trial.Line)
		return Admission{Hit: true, Err: ErrStruck, Linger: &Linger{Trial: s.trial, Least: s.linger, Length: s.holds.Length}}
	}
	return s.fireBefore(m)
}

// fireAfter lets the fault strike at the next step, or at the end of its delay if that comes first.
func (s *strike) fireAfter(m moment.Moment) {
	s.passed = m.String()
	delay := s.trial.Fault.Halt.Delay.Std()
	if delay <= 0 {
		return
	}
	where, lock := delay.String()+" after "+s.passed, s.records.lock
	s.stopTimer = s.records.config.Clock.AfterFunc(delay, func() {
		lock.Lock()
		defer lock.Unlock()
		s.fire(where)
	})
}

// delays reports whether the fault holds a moment, or is about to strike by the clock.
func (s *strike) delays() bool {
	timed := s.stopTimer != nil && s.reached != nil
	return timed || s.holds.Active
}

func (s *strike) fireBefore(m moment.Moment) Admission {
	if !s.fire("before " + m.String()) {
		return Admission{}
	}
	s.trial.Before = &m
	if kind := s.trial.FaultKind(); !kind.Survivable {
		return Admission{Hit: true, Err: cmp.Or(kind.Refusal, ErrStruck)}
	}
	return Admission{Hit: true}
}

// fire carries out a fault if the fault is still armed. The fault strikes the latest instance,
// although the last command of an ended instance may have led to the place.
func (s *strike) fire(where string) bool {
	if s.reached == nil {
		return false
	}
	r, t := s.records, s.trial
	kind, at := t.FaultKind(), t.lastMoment()
	hit := &target{records: r, instance: r.Latest(), at: at, status: "disturbed"}
	if kind.Strike != nil {
		kind.Strike(hit, at)
	}
	if !kind.WhenIdle && kind.Trouble != 0 {
		hit.cause(kind.Trouble)
	}
	s.reached = nil
	if t.Missed != "" {
		return false
	}
	if kind.Error != "" && !kind.WhenIdle {
		hit.instance.handler.Erred(t.subjects(at, hit.instance), t.Index)
	}
	t.note(history.Moment{Instance: hit.instance.ID, Status: hit.status}, "fault", string(t.Kind)+" "+where)
	t.Where, t.After = where, hit.instance.handler.Last
	return true
}
