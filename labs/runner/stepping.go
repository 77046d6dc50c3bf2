package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// due reports whether a step's start condition is met. A condition on the broker also waits for
// all earlier steps to start; otherwise a wait for an empty queue would end before the first
// message.
func (x *execution) due(ctx context.Context, s *stepRun) bool {
	switch {
	case s.isDue:
	case s.After != nil && s.After.Broker != "":
		earlierPending := slices.ContainsFunc(x.steps[:s.index], func(o *stepRun) bool { return !o.started })
		s.isDue = !earlierPending && x.holds(ctx, s.After)
	case s.After != nil:
		s.isDue = x.holds(ctx, s.After)
	case s.index > 0:
		before := x.steps[s.index-1]
		s.isDue = before.ended || before.Background && before.started
	default:
		s.isDue = true
	}
	return s.isDue
}

// canStart reports whether a step can start now. An inspecting step waits for the consumers to
// end; see drainable.
func (x *execution) canStart(ctx context.Context, s *stepRun) bool {
	if !x.due(ctx, s) {
		return false
	}
	blocked := s.awaitsConsumers() && len(x.running()) > 0
	return !blocked && x.quiet(ctx, s)
}

// quiet reports whether the broker has dropped the exited consumers, if that matters to the step.
// A successor that subscribed too early would get the messages in a different order.
func (x *execution) quiet(ctx context.Context, s *stepRun) bool {
	receives := func(s scenario.Step) bool { return s.Consumes() || s.RoleName() == scenario.RoleRedrive }
	gone := slices.ContainsFunc(x.steps, func(o *stepRun) bool { return receives(o.Step) && o.ended })
	affected := receives(s.Step) || s.Inspect != ""
	mustWait := gone && affected && len(x.running()) == 0
	if !mustWait {
		return true
	}
	st, err := x.look(ctx)
	return err == nil && st.Idle || errors.Is(err, brokers.ErrNotFound) // the step itself reports a missing queue
}

// running lists the running consumers in reverse file order.
func (x *execution) running() []*stepRun {
	var rs []*stepRun
	for _, s := range x.steps {
		if s.Consumes() && s.active() {
			rs = append([]*stepRun{s}, rs...)
		}
	}
	return rs
}

// start begins a step: a process, a broker query or a broker action.
func (x *execution) start(ctx context.Context, s *stepRun) {
	s.started = true
	x.moved()
	if s.Sends() {
		x.drained = time.Time{}
	}
	s.rec.Started = time.Now().UTC()
	x.ev.Note(evidence.Moment{Kind: "start", Step: s.Name})
	if s.Inspect == scenario.InspectBroker {
		st, err := x.ask(ctx)
		x.ev.State(evidence.StateRecord{At: evidence.AtInspect, Step: s.Name, Of: x.dest.Name()}, st, err)
		x.stepEnded(ctx, s, exit{})
		return
	}
	if s.Timeout > 0 {
		s.deadline = time.Now().Add(s.Timeout.Std())
	}
	if s.Broker != "" {
		x.act(ctx, s)
		return
	}
	s.rec.Command, s.rec.Program = x.argv(s.Step), s.Command
	if x.spawn(ctx, s); s.child == nil {
		s.ended = true
		return
	}
	s.rec.PID = s.child.cmd.Process.Pid
	close(s.guest.Turn)
	x.spawnAhead(ctx)
}

// stepEnded handles the end of a step, after all its output was read.
func (x *execution) stepEnded(ctx context.Context, s *stepRun, e exit) {
	s.ended = true
	s.rec.Ended = time.Now().UTC()
	s.rec.Exit, s.rec.Signal = &e.code, e.signal
	x.ev.Note(evidence.Moment{Kind: "exit", Step: s.Name, Exit: &e.code})
	x.moved()
	if s.guest != nil {
		x.gateServer.Forget(s.guest)
	}
	if e.cut {
		x.ev.Spoil("%s ended, but another process kept its output open", s.Name)
	}
	if e.failed != nil {
		x.lose(e.failed)
	}
	if s.cutByUser && e.code == scenario.ExitConnectionLost {
		s.rec.Planned = e.code
	}
	if s.halting != nil && e.code == gate.ExitHalt {
		x.struck(s, s.halting)
	}
	lostUnexpectedly := e.code == scenario.ExitConnectionLost && !x.ending && !x.down
	if lostUnexpectedly {
		x.checkBroker(ctx)
	}
	x.wasCut(ctx, s, "ended before its connections were cut")
	if why := s.unplanned(e); why != "" && !x.ending {
		x.ev.Spoil("%s%s", why, x.setupHint(s))
		x.end(syscall.SIGKILL)
	}
}

// setupHint names the remedy if a step misses the destination that no step has created.
func (x *execution) setupHint(s *stepRun) string {
	hasSetup := slices.ContainsFunc(x.sc.Steps, func(s scenario.Step) bool { return s.RoleName() == scenario.RoleSetup })
	if hasSetup || s.last("failed").Get("errorType") != "not_found" {
		return ""
	}
	return "; begin the steps with {name: setup}, which creates the destination"
}

// lose aborts the run with an error, for example when the evidence cannot be saved.
func (x *execution) lose(err error) {
	if x.failed == nil {
		x.failed = err
	}
	x.end(syscall.SIGKILL)
}

// unplanned returns why this exit makes the whole run inconclusive, or "".
func (s *stepRun) unplanned(e exit) string {
	switch failed := s.last("failed"); {
	case e.signal != "" && !s.signaled:
		return fmt.Sprintf("%s was ended from outside: %s", s.Name, e.signal)
	case e.code == scenario.ExitUsage:
		return fmt.Sprintf("%s rejected its command line: see %s", s.Name, s.Name+evidence.ErrSuffix)
	case s.RoleName() == scenario.RoleSetup && e.code != 0, slices.Contains([]string{"not_found", "database_lost"}, failed.Get("errorType")):
		return fmt.Sprintf("%s failed: %s", s.Name, cmp.Or(failed.Get("error"), "see "+s.Name+evidence.ErrSuffix))
	}
	return ""
}

// last returns the latest line with the status, or the zero value.
func (s *stepRun) last(status string) evidence.LogLine {
	for _, l := range slices.Backward(s.log) {
		if l.Get("status") == status {
			return l
		}
	}
	return evidence.LogLine{}
}

// logged handles a line of a step's output.
func (x *execution) logged(ctx context.Context, s *stepRun, l evidence.LogLine) {
	x.ev.Line(l)
	if !l.Own() {
		return
	}
	if n := len(s.log); n > 0 && s.log[n-1].Get("status") == "done" {
		x.ev.Spoil("%s:%d: a line after status=done", l.File, l.Number)
	}
	s.log = append(s.log, l)
	s.statuses[l.Get("status")]++
	x.heard = time.Now()
	x.handleStatus(ctx, s, l)
	if l.Prefix == "replay-gate" && l.Get("status") == "waiting" {
		x.announced(ctx, s, l.Get("token"))
	}
}

func (x *execution) handleStatus(ctx context.Context, s *stepRun, l evidence.LogLine) {
	switch l.Get("status") {
	case "cut":
		why := ""
		n := l.Get("connections")
		cutFailed := n == "0" || n == "" || l.Get("error") != ""
		if cutFailed {
			why = fmt.Sprintf("cut %s connections: %s", cmp.Or(n, "no"), cmp.Or(l.Get("error"), "there was none"))
		}
		x.wasCut(ctx, s, why)
	case "stopping":
		if !s.signaled && !x.ending {
			x.ev.Spoil("%s was told to stop from outside", s.Name)
		}
	case "started":
		s.child.program, _ = strconv.Atoi(l.Get("pid"))
	case "acknowledged", "given_back":
		x.moved()
	case "received":
		x.moved()
		id := l.Get("messageId")
		if s.received[id]++; s.received[id] > scenario.MaxDeliveries && !x.ending {
			x.ev.Spoil("%s received %s more than %d times: the message is requeued endlessly", s.Name, id, scenario.MaxDeliveries)
			x.end(syscall.SIGKILL)
		}
	}
}

// announced records the token of a waiting line and retries the arrivals that preceded their lines.
func (x *execution) announced(ctx context.Context, s *stepRun, token string) {
	s.tokens[token] = true
	early := s.early
	s.early = nil
	for _, a := range early {
		x.arrived(ctx, s, a)
	}
}

// arrived handles an arrival. The arrival is deferred until its waiting line has been read, so
// that decisions see the complete log.
func (x *execution) arrived(ctx context.Context, s *stepRun, a gate.Arrival) {
	if !s.tokens[scenario.Token(s.Name, s.rec.PID, a)] {
		s.early = append(s.early, a)
		return
	}
	x.ev.Note(evidence.Moment{
		Kind:       "arrival",
		Step:       s.Name,
		N:          a.N,
		Checkpoint: string(a.Checkpoint),
		Message:    a.Message,
		Key:        a.Key,
	})
	x.moved()
	if !x.ending {
		st, err := x.look(ctx)
		x.ev.State(evidence.StateRecord{
			At:         evidence.AtCheckpoint,
			Step:       s.Name,
			Checkpoint: string(a.Checkpoint),
			Message:    a.Message,
			Key:        a.Key,
			Of:         x.dest.Name(),
		}, st, err)
	}
	at := &arrival{Arrival: a}
	s.arrivals = append(s.arrivals, at)
	for _, f := range s.faults {
		elsewhere := f.At != "" && f.At != a.Checkpoint
		if elsewhere || !x.about(f.Message, a.Message) {
			continue
		}
		f.rec.Seen++
		if f.Matches(f.rec.Seen) {
			at.faults = append(at.faults, f)
		}
	}
}
