package runner

import (
	"context"
	"slices"
	"syscall"

	"github.com/mqlab/mqlab/labs/evidence"
)

// conclude ends what is over: the consumers of a drained destination, or a run
// that waits for something that can come no more.
func (x *execution) conclude(ctx context.Context) {
	if why := x.hopeless(); why != "" {
		x.ev.Spoil("%s", why)
		x.end(syscall.SIGKILL)
		return
	}
	if ends := x.drainable(ctx); ends != nil && x.isDrained(ctx) {
		x.finish = ends
		x.finishing()
	} else if x.stuck(ctx) {
		x.ev.Spoil("nothing moves any more: %s", x.waitingFor())
		x.end(syscall.SIGKILL)
	}
}

// drainable lists the consumers that may end as soon as the destination is
// drained: the one in the foreground; before an inspecting step and at the end
// of the scenario all of them, the last started first; else those whose end the
// next step waits for. It is empty while something can still publish.
func (x *execution) drainable(ctx context.Context) []*stepRun {
	running := x.running()
	if len(x.finish) > 0 || x.canPublish(running) {
		return nil
	}
	for _, s := range running {
		if !s.Background && s.Until == nil && !s.told {
			return []*stepRun{s}
		}
	}
	next, others := (*stepRun)(nil), false
	for _, s := range x.steps {
		switch {
		case s.started:
			others = others || !s.ended && !s.Consumes()
		case s.Inspects() && !s.WhileRunning && x.due(ctx, s):
			return running
		case next == nil:
			next = s
		}
	}
	if next == nil && !others {
		return running
	}
	if next == nil || others || next.After == nil || !next.After.Ends() {
		return nil
	}
	return slices.DeleteFunc(running, func(s *stepRun) bool { return s.told || s.Until != nil || !slices.Contains(next.After.Step, s.Name) })
}

// canPublish reports whether somebody who sends runs, or could start while one of the
// consumers runs. One that starts only after them does not count.
func (x *execution) canPublish(running []*stepRun) bool {
	return slices.ContainsFunc(x.steps, func(p *stepRun) bool {
		return p.Sends() && !p.ended && (p.started || slices.ContainsFunc(running, func(c *stepRun) bool {
			return !x.plan.Follows(p.index, c.index)
		}))
	})
}

// finishing tells the next consumer in line to finish; each ends before the
// next one is told. It reports whether one was told.
func (x *execution) finishing() bool {
	for len(x.finish) > 0 && x.finish[0].ended {
		x.finish = x.finish[1:]
	}
	return len(x.finish) > 0 && !x.finish[0].told && x.tell(x.finish[0])
}

// tell asks a consumer to finish, once, and reports whether the gate took it. A
// process that has not come to the gate yet is asked again at the next tick:
// on a destination that is empty from the beginning its end can be due before
// it has said hello.
func (x *execution) tell(s *stepRun) bool {
	if !s.told && s.guest.Finish() == nil {
		s.told = true
		x.ev.Note(evidence.Moment{Kind: "finish", Step: s.Name})
	}
	return s.told
}
