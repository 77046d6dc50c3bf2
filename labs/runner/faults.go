package runner

import (
	"context"
	"slices"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// strike applies a fault and reports whether the fault is over.
func (x *execution) strike(ctx context.Context, s *stepRun, a *arrival, f *faultRun) bool {
	f.latest = a.Arrival
	switch f.Kind {
	case scenario.KindHalt:
		return x.halt(ctx, s, a, f)
	case scenario.KindFail:
		return true // decide applies a fail with the answer, unless the process ends first
	case scenario.KindHand:
		return x.askUser(ctx, s, a, false)
	}
	return x.hold(ctx, s, a, f)
}

// struck counts a strike and notes its moment. A crash counts when the process has ended.
func (x *execution) struck(s *stepRun, f *faultRun) {
	f.rec.Struck++
	a := f.latest
	x.ev.Note(evidence.Moment{Kind: "fault", Step: s.Name, N: a.N, Checkpoint: string(a.Checkpoint), Message: a.Message, Key: a.Key, Do: f.Kind})
}

// hold starts or ends a hold or a freeze, and reports whether the fault is over.
func (x *execution) hold(ctx context.Context, s *stepRun, a *arrival, f *faultRun) bool {
	frozen := f.Kind == scenario.KindFreeze && s.RoleName() != scenario.RoleProgram // a command's role freezes the program and keeps the proxy running
	over := f.Until != nil && x.holds(ctx, f.Until)
	late := over && !a.begun
	waitedForItself := late && f.Kind == scenario.KindHold && slices.Contains(f.Until.Step, s.Name)
	switch {
	case waitedForItself:
		x.struck(s, f) // the hold only had to last until the step got this far
	case late:
		f.rec.Late++
	case over && frozen:
		x.freeze(ctx, s, a, syscall.SIGCONT)
	case !a.begun:
		if frozen && !x.freeze(ctx, s, a, syscall.SIGSTOP) {
			x.signal(s, syscall.SIGCONT) // the SIGSTOP may still take effect
			return true
		}
		a.begun, a.since = true, time.Now()
		x.struck(s, f)
	}
	return over
}

// freeze stops or resumes the whole process, including its heartbeats.
func (x *execution) freeze(ctx context.Context, s *stepRun, a *arrival, sig syscall.Signal) bool {
	x.ev.Note(evidence.Moment{Kind: "signal", Step: s.Name, Do: sig.String()})
	err := s.child.freeze(ctx, sig)
	if err != nil {
		x.ev.Spoil("%s for %s at %s with %s: %v", sig, s.Name, a.Checkpoint, a.Key, err)
	}
	return err == nil
}

// halt ends the process at the checkpoint once the fault's condition holds.
func (x *execution) halt(ctx context.Context, s *stepRun, a *arrival, f *faultRun) bool {
	if f.Until != nil && !x.holds(ctx, f.Until) {
		return false
	}
	how := f.How
	if s.RoleName() == scenario.RoleProgram { // only the role knows the program's processes, so the role ends them
		how = scenario.HowExit
		if f.How == scenario.HowCut {
			x.struck(s, f)
			x.answer(s, a, gate.Halt)
			return true
		}
	}
	switch how {
	case scenario.HowExit:
		s.halting = f
		x.answer(s, a, gate.Halt)
		return true
	case scenario.HowKill:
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
	if f.How == scenario.HowTermKill {
		x.kill(s, a, f)
	} else {
		x.struck(s, f)
	}
	return true
}

// kill ends a process that waits at the gate, without answering the arrival. stepEnded counts the
// strike.
func (x *execution) kill(s *stepRun, a *arrival, f *faultRun) {
	s.halting, a.decided = f, true
	x.signal(s, syscall.SIGKILL)
}
