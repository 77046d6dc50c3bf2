package records

import (
	"strings"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Hold is the delay of a write or a publish.
type Hold struct {
	Least   time.Duration
	strike  *strike
	message *Message
}

// BeginHold returns the delay that the fault demands for a moment, or nil.
func (r Recorder) BeginHold(m moment.Moment) *Hold {
	t := r.Current
	if !t.slows(m) {
		return nil
	}
	var batch []heldMessage
	for _, o := range t.fed() {
		batch = append(batch, heldMessage{Item: &o.work, Partition: o.partition, Open: o.open()})
	}
	held, least := t.strike.holds.Begin(m, batch)
	if held < 0 {
		return nil
	}
	return &Hold{Least: least, strike: &t.strike, message: t.fed()[held]}
}

// Overtaken reports whether the program has acknowledged the message of the held moment.
func (h *Hold) Overtaken() bool { return !h.message.open() }

// EndHold lets a further moment be held.
func (r Recorder) EndHold(h *Hold) { h.strike.holds.Active, r.Advanced = false, r.now() }

// slows reports whether the fault delays such a moment while it waits for its place.
func (t *Trial) slows(m moment.Moment) bool {
	if t.strike.reached == nil || len(t.Line) == 0 {
		return false
	}
	if m.Verb == moment.Publish {
		return t.Fault.Halt.SlowPublish && !t.killsInFlight()
	}
	return t.Fault.Halt.Slow
}

// killsInFlight reports whether the place of a kill is a slow publish.
func (t *Trial) killsInFlight() bool {
	atSlowPublish := t.Fault.Halt.SlowPublish && strings.HasPrefix(t.Fault.Halt.Before, moment.Publish)
	return atSlowPublish && t.FaultKind() == fault.Kill
}

// Linger is a kill that has reached its place, and first lets the program's other threads run.
type Linger struct {
	Trial  *Trial
	Least  time.Duration
	Length timing.Hold
}

// Strike carries out the kill before the held moment.
func (l *Linger) Strike(m moment.Moment) {
	t := l.Trial
	t.Line = append(t.Line, m) // a line ends with the place of its fault
	t.strike.holds.Active = false
	t.strike.fireBefore(m)
}

// HeldAt returns the position at which the line first has the moment that was held until the strike, or -1.
func (t *Trial) HeldAt() int { return t.strike.lingered - 1 }

// Batch is the way of a trial's messages to the program, which is to get them at once.
type Batch struct {
	Sent       <-chan struct{} // closed when all are in the source; nil if deliveries need not wait for that
	Withheld   bool            // fetches come back empty
	Incomplete bool            // the program has some of the messages, and can get more
	trial      *Trial
}

// Batch returns the state of the current trial's messages.
func (r Recorder) Batch() Batch {
	t := r.Current
	return Batch{Sent: t.strike.sent, Withheld: t.strike.batching, Incomplete: t.strike.awaited > 0 && len(t.Line) > 0, trial: t}
}

// Gathered reports whether the program's first action need not wait for further deliveries.
func (b Batch) Gathered() bool { return b.trial.strike.awaited <= 0 || b.trial.Struck() }

// StopGathering keeps later actions from waiting for deliveries.
func (b Batch) StopGathering() { b.trial.strike.awaited = 0 }

// StopWithholding lets fetches bring messages.
func (b Batch) StopWithholding() { b.trial.strike.batching = false }
