package runner

import (
	"context"
	"slices"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// decideAll answers every arrival that can be answered now and reports whether
// there was any.
func (x *execution) decideAll(ctx context.Context) bool {
	any := false
	for _, s := range x.steps {
		for _, a := range s.standing {
			if !a.decided && !s.ended && x.decide(ctx, s, a) {
				any = true
			}
		}
	}
	return any
}

// decide deals with the faults of one arrival, one after the other, and then
// lets it go. It reports whether the arrival was answered.
func (x *execution) decide(ctx context.Context, s *stepRun, a *standing) bool {
	for a.next < len(a.faults) {
		f := a.faults[a.next]
		if !x.strike(ctx, s, a, f) {
			return false
		}
		a.next++
		a.begun = false
		if a.decided {
			return true
		}
	}
	// A step that was let go late finds the destination drained: it must not
	// take what is left in its buffers.
	if !a.since.IsZero() && x.drained.After(a.since) && s.Consumes() {
		x.tell(s)
	}
	do := gate.Pass
	for _, f := range a.faults {
		if f.Kind == labs.KindFail {
			do = gate.Fail
			f.rec.Struck++
		}
	}
	x.answer(s, a, do)
	return true
}

func (x *execution) answer(s *stepRun, a *standing, do gate.Decision) {
	a.decided = true
	x.ev.Note(evidence.Moment{Kind: "decision", Step: s.Name, N: a.N, Checkpoint: string(a.Checkpoint), Message: a.Message, Key: a.Key, Do: string(do)})
	if err := s.guest.Decide(a.N, do); err != nil && !x.ending {
		x.ev.Note(evidence.Moment{Kind: "decision", Step: s.Name, N: a.N, Err: err.Error()}) // its exit says the rest
	}
}

// strike lets a fault strike and reports whether it is over.
func (x *execution) strike(ctx context.Context, s *stepRun, a *standing, f *faultRun) bool {
	switch f.Kind {
	case labs.KindHalt:
		return x.halt(ctx, s, a, f)
	case labs.KindFail:
		return true // it strikes with the answer, if nothing ends the process before
	case labs.KindHand:
		return x.byHand(ctx, s, a, false)
	}
	frozen := f.Kind == labs.KindFreeze && s.RoleName() != labs.RoleProgram // a command's role does it: its proxy goes on
	over := f.Until != nil && x.holds(ctx, f.Until)
	switch {
	case over && !a.begun && f.Kind == labs.KindHold && slices.Contains(f.Until.Step, s.Name):
		f.rec.Struck++ // it was to live until it had done something, and has done it
	case over && !a.begun:
		f.rec.Late++
	case over && frozen:
		x.freeze(ctx, s, a, syscall.SIGCONT)
	case !a.begun:
		if frozen && !x.freeze(ctx, s, a, syscall.SIGSTOP) {
			x.signal(s, syscall.SIGCONT) // the stop may still come into effect
			return true
		}
		a.begun, a.since = true, time.Now()
		f.rec.Struck++
	}
	return over
}

// freeze stops the whole process, its heartbeats too, or lets it go on.
func (x *execution) freeze(ctx context.Context, s *stepRun, a *standing, sig syscall.Signal) bool {
	x.ev.Note(evidence.Moment{Kind: "signal", Step: s.Name, Do: sig.String()})
	err := s.child.freeze(ctx, sig)
	if err != nil {
		x.ev.Spoil("%s for %s at %s with %s: %v", sig, s.Name, a.Checkpoint, a.Key, err)
	}
	return err == nil
}

// halt ends the process here, when its condition holds.
func (x *execution) halt(ctx context.Context, s *stepRun, a *standing, f *faultRun) bool {
	if f.Until != nil && !x.holds(ctx, f.Until) {
		return false
	}
	how := f.How
	if s.RoleName() == labs.RoleProgram { // its role does it, which alone knows the program's processes
		how = labs.HowExit
		if f.How == labs.HowCut {
			f.rec.Struck++
			x.answer(s, a, gate.Halt)
			return true
		}
	}
	switch how {
	case labs.HowExit:
		s.halting = f
		x.answer(s, a, gate.Halt)
		return true
	case labs.HowKill:
		x.kill(s, a, f)
		return true
	}
	if !a.begun {
		a.begun = true
		x.signal(s, syscall.SIGTERM)
	}
	if s.last("stopping").Text == "" {
		return false
	}
	if f.How == labs.HowTermKill {
		x.kill(s, a, f)
	} else {
		f.rec.Struck++
	}
	return true
}

// kill ends a process that stands at the gate; it is never answered. The fault
// has struck when the process has ended so.
func (x *execution) kill(s *stepRun, a *standing, f *faultRun) {
	s.halting, a.decided = f, true
	x.signal(s, syscall.SIGKILL)
}
