package runner

import (
	"context"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// Order is the user's decision about a process that waits at a checkpoint.
type Order string

// The orders.
const (
	GoOn   Order = "continue"
	RunOn  Order = "continue without further stops"
	Die    Order = "crash here"
	Kill   Order = "kill from outside"
	Freeze Order = "freeze"
	Thaw   Order = "thaw"
	Cut    Order = "cut the connections"
	Quit   Order = "quit"
)

// Stop describes the arrival that the user is asked about.
type Stop struct {
	Lab     *scenario.Lab
	Step    string
	Arrival gate.Arrival
	Dir     string   // the run's folder, with the databases
	Env     []string // variables with the addresses of database servers and the sink
	Orders  []Order  // the available choices
}

// prompt is an open question to the user. Prompts never overlap.
type prompt struct {
	since  time.Time
	cancel context.CancelFunc
}

// askUser prompts for a decision, and returns true if no decision is needed. The chosen fault
// strikes like a declared fault.
func (x *execution) askUser(ctx context.Context, s *stepRun, a *arrival, frozen bool) bool {
	alreadyAsked := x.prompt != nil || a.begun && !frozen
	switch {
	case x.Hand == nil, x.promptsOff:
		return true
	case alreadyAsked:
		return false
	}
	orders := []Order{GoOn, RunOn, Die, Kill, Freeze, Cut, Quit}
	if frozen {
		orders = []Order{Thaw, Kill, Quit}
	}
	a.begun = true
	bounded, cancel := context.WithCancel(ctx)
	x.prompt = &prompt{time.Now(), cancel}
	a.since = x.prompt.since
	go func() { // ends with the answer, or with the run
		order := x.Hand(bounded, Stop{x.lab, s.Name, a.Arrival, x.ev.Dir(), x.serviceEnv(), orders})
		x.events.post(func() { x.ordered(ctx, s, a, order) })
	}()
	return false
}

// ordered carries out an order. Time spent at the prompt does not count towards timeouts.
func (x *execution) ordered(ctx context.Context, s *stepRun, a *arrival, order Order) {
	x.extend(time.Since(x.prompt.since))
	x.prompt.cancel()
	x.prompt = nil
	if x.ending || s.ended {
		return
	}
	switch order {
	case RunOn:
		x.promptsOff = true
	case Die, Kill:
		how := map[Order]string{Die: scenario.HowExit, Kill: scenario.HowKill}[order]
		f := x.chosen(s, a, scenario.Fault{Kind: scenario.KindHalt, How: how})
		a.faults = append(a.faults[:a.next+1], f)
		s.rec.Planned = gate.ExitHalt
	case Freeze:
		if x.freeze(ctx, s, a, syscall.SIGSTOP) {
			x.struck(s, x.chosen(s, a, scenario.Fault{Kind: scenario.KindFreeze}))
			x.askUser(ctx, s, a, true)
			return
		}
	case Thaw:
		x.freeze(ctx, s, a, syscall.SIGCONT)
	case Cut:
		s.cutByUser = true
		if err := s.guest.Cut(); err != nil {
			x.ev.Spoil("cut the connections of %s: %v", s.Name, err)
		}
	case Quit:
		x.interrupt()
		return
	}
	a.next++ // the chosen fault, if any, comes next
	a.begun = false
}

// chosen records a fault that the user chose.
func (x *execution) chosen(s *stepRun, a *arrival, f scenario.Fault) *faultRun {
	f.At = a.Checkpoint
	for name, m := range x.lab.Fixtures {
		if m.Envelope.MessageID == a.Message {
			f.Message = name
		}
	}
	r := &faultRun{Fault: f, latest: a.Arrival, rec: evidence.FaultRecord{
		Step:    s.Name,
		Kind:    f.Kind,
		How:     f.How,
		At:      string(f.At),
		Message: f.Message,
		Wanted:  1,
		Seen:    1,
	}}
	s.faults = append(s.faults, r)
	return r
}
