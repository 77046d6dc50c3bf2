package runner

import (
	"context"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// Order is what a hand decides about a process that stands at a checkpoint.
type Order string

// The orders.
const (
	GoOn   Order = "go on"
	RunOn  Order = "go on, and stop nowhere else"
	Die    Order = "die here"
	Kill   Order = "kill it from outside"
	Freeze Order = "freeze it"
	Thaw   Order = "thaw it"
	Cut    Order = "cut its connections"
	Quit   Order = "quit"
)

// Stop is where a hand is asked.
type Stop struct {
	Lab     *labs.Lab
	Step    string
	Arrival gate.Arrival
	Dir     string   // the run's folder, with the databases
	Env     []string // how a role finds those that are not there
	Orders  []Order  // those that make sense
}

// asked is the question to the hand; there is one at a time.
type asked struct {
	since  time.Time
	cancel context.CancelFunc
}

// byHand asks what is to happen, and reports whether that is settled. What was
// decided strikes as a declared fault does.
func (x *execution) byHand(ctx context.Context, s *stepRun, a *standing, frozen bool) bool {
	switch {
	case x.Hand == nil, x.handsOff:
		return true
	case x.hand != nil || a.begun && !frozen:
		return false // somebody is asked already
	}
	orders := []Order{GoOn, RunOn, Die, Kill, Freeze, Cut, Quit}
	if frozen {
		orders = []Order{Thaw, Kill, Quit}
	}
	a.begun = true
	bounded, cancel := context.WithCancel(ctx)
	x.hand = &asked{time.Now(), cancel}
	a.since = x.hand.since
	go func() { // ends with the answer, or with the run
		order := x.Hand(bounded, Stop{x.lab, s.Name, a.Arrival, x.ev.Dir(), x.served(), orders})
		x.events.post(func() { x.ordered(ctx, s, a, order) })
	}()
	return false
}

// ordered carries an order out. The time in which somebody thought is nobody's.
func (x *execution) ordered(ctx context.Context, s *stepRun, a *standing, order Order) {
	x.extend(time.Since(x.hand.since))
	x.hand.cancel()
	x.hand = nil
	if x.ending || s.ended {
		return
	}
	switch order {
	case RunOn:
		x.handsOff = true
	case Die, Kill:
		how := map[Order]string{Die: labs.HowExit, Kill: labs.HowKill}[order]
		f := x.chosen(s, a, labs.Fault{Kind: labs.KindHalt, How: how})
		a.faults = append(a.faults[:a.next+1], f)
		s.rec.Planned = gate.ExitHalt
	case Freeze:
		if x.freeze(ctx, s, a, syscall.SIGSTOP) {
			x.chosen(s, a, labs.Fault{Kind: labs.KindFreeze}).rec.Struck++
			x.byHand(ctx, s, a, true)
			return
		}
	case Thaw:
		x.freeze(ctx, s, a, syscall.SIGCONT)
	case Cut:
		s.cutByHand = true
		if err := s.guest.Cut(); err != nil {
			x.ev.Spoil("cut the connections of %s: %v", s.Name, err)
		}
	case Quit:
		x.interrupt()
		return
	}
	a.next++ // the hand was only asked; what it chose comes next
	a.begun = false
}

// chosen is a fault that a hand has chosen, in the record like a declared one.
func (x *execution) chosen(s *stepRun, a *standing, f labs.Fault) *faultRun {
	f.At = a.Checkpoint
	for name, m := range x.lab.Fixtures {
		if m.Envelope.MessageID == a.Message {
			f.Message = name
		}
	}
	r := &faultRun{Fault: f, rec: evidence.FaultRecord{Step: s.Name, Kind: f.Kind, How: f.How, At: string(f.At), Message: f.Message, Wanted: 1, Seen: 1}}
	s.faults = append(s.faults, r)
	return r
}
