package runner

import (
	"context"
	"slices"
	"syscall"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
)

// conclude finishes the consumers of a drained destination, or aborts a run that cannot progress.
func (x *execution) conclude(ctx context.Context) {
	if why := x.deadWait(); why != "" {
		x.ev.Spoil("%s", why)
		x.end(syscall.SIGKILL)
		return
	}
	if ends := x.drainable(ctx); ends != nil && x.isDrained(ctx) {
		x.finish = ends
		x.finishing()
	} else if x.stuck(ctx) {
		x.ev.Spoil("the run is stuck: %s", x.waitingFor())
		x.end(syscall.SIGKILL)
	}
}

// drainable lists the consumers that may finish once the destination is drained. A foreground
// consumer takes precedence. The list is empty while any step can still publish.
func (x *execution) drainable(ctx context.Context) []*stepRun {
	running := x.running()
	if len(x.finish) > 0 || x.canPublish(running) {
		return nil
	}
	for _, s := range running {
		foreground := !s.Background && s.Until == nil && !s.told
		if foreground {
			return []*stepRun{s}
		}
	}
	return x.awaitedConsumers(ctx, running)
}

// awaitedConsumers returns the running consumers that must end before the scenario can continue:
// all of them before an inspecting step and at the end, otherwise those that the next step names.
func (x *execution) awaitedConsumers(ctx context.Context, running []*stepRun) []*stepRun {
	var next *stepRun
	others := false // a step other than a consumer is running
	for _, s := range x.steps {
		switch {
		case s.started:
			others = others || !s.ended && !s.Consumes()
		case s.awaitsConsumers() && x.due(ctx, s):
			return running
		case next == nil:
			next = s
		}
	}
	switch {
	case others:
		return nil
	case next == nil:
		return running
	case next.After == nil, !next.After.Ends():
		return nil
	}
	return slices.DeleteFunc(running, func(s *stepRun) bool {
		return s.told || s.Until != nil || !slices.Contains(next.After.Step, s.Name)
	})
}

// canPublish reports whether a sending step is running, or could start before a running consumer
// ends.
func (x *execution) canPublish(running []*stepRun) bool {
	return slices.ContainsFunc(x.steps, func(p *stepRun) bool {
		overlaps := slices.ContainsFunc(running, func(c *stepRun) bool {
			return !x.plan.Follows(p.index, c.index)
		})
		pending := p.Sends() && !p.ended
		return pending && (p.started || overlaps)
	})
}

// finishing asks the next queued consumer to finish, after the previous consumer has exited. The
// result reports whether a request was sent.
func (x *execution) finishing() bool {
	for len(x.finish) > 0 && x.finish[0].ended {
		x.finish = x.finish[1:]
	}
	return len(x.finish) > 0 && !x.finish[0].told && x.tell(x.finish[0])
}

// tell asks a consumer to finish, at most once, and reports whether the request was sent. On an
// empty destination the request can be due before the process has connected to the gate; the next
// tick then tries again.
func (x *execution) tell(s *stepRun) bool {
	if !s.told && s.guest.Finish() == nil {
		s.told = true
		x.ev.Note(evidence.Moment{Kind: "finish", Step: s.Name})
	}
	return s.told
}

// balanced reports whether the logs show an ack for every sent message and for every delivery to a
// running step, in a lab in which no message can be on its way back.
func (x *execution) balanced() bool {
	sent, acked := 0, 0
	for _, s := range x.steps {
		unfinished := s.active() && max(1, s.statuses["received"]) != s.statuses["acknowledged"]
		if unfinished || s.mayCauseLateDelivery() {
			return false
		}
		sent += s.statuses[x.Driver.SentWord()]
		acked += s.statuses["acknowledged"]
	}
	singlePart := len(x.dest.Parts()) == 1
	return singlePart && sent > 0 && sent == acked
}

// mayCauseLateDelivery reports whether a step does more than run a built-in role or crash a consumer.
func (s *stepRun) mayCauseLateDelivery() bool {
	external := s.Broker != "" || len(s.Command) > 0 || s.cutByUser
	return external || slices.ContainsFunc(s.faults, func(f *faultRun) bool {
		crashesConsumer := f.Kind == scenario.KindHalt && f.How != scenario.HowCut && s.Consumes()
		return !crashesConsumer
	})
}
