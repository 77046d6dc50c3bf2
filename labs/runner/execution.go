package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/scenario"
)

// execution is the state of a run in progress. Only the run loop may access this state; child
// processes and the gate post events.
type execution struct {
	*Runner
	lab        *scenario.Lab
	sc         *scenario.Scenario
	dest       brokers.Destination
	ev         *evidence.Folder
	gateServer *gate.Server
	inspector  brokers.Inspector
	events     events

	plan   scenario.Plan
	steps  []*stepRun
	sink   *sink               // nil unless a consumer has effects
	stores map[string]Database // database servers, by name
	finish []*stepRun          // consumers to finish, in order
	stateCache
	limit      time.Duration // of the whole run
	deadline   time.Time
	heard      time.Time // when the last structured line arrived
	down       bool      // the broker cannot answer: the scenario has ended or paused it
	ending     bool      // the children are being ended early
	prompt     *prompt   // the open interactive prompt, or nil
	acting     int       // number of broker actions in progress
	promptsOff bool      // the user wants no more prompts
	failed     error     // why there is nothing to judge
}

// stepRun is the state of a step.
type stepRun struct {
	scenario.Step
	index     int
	rec       *evidence.StepRecord
	child     *child
	guest     *gate.Guest
	started   bool
	ended     bool
	deadline  time.Time
	isDue     bool // the start condition has been met
	told      bool // finish was sent; for a cut step: the client was asked
	signaled  bool // the runner has sent a signal that ends a process
	cutByUser bool // the user cut the connections; the client may exit or reconnect
	faults    []*faultRun
	halting   *faultRun          // the fault that is ending the process
	received  map[string]int     // deliveries by message
	statuses  map[string]int     // structured lines by status word
	log       []evidence.LogLine // structured lines only
	tokens    map[string]bool    // waiting lines that were read
	early     []gate.Arrival     // arrivals whose line was not read yet
	arrivals  []*arrival         // all arrivals in order, including decided arrivals
}

func (s *stepRun) active() bool {
	return s.started && !s.ended
}

// hasDeadline reports whether the step is running under its own timeout.
func (s *stepRun) hasDeadline() bool {
	return s.active() && !s.deadline.IsZero()
}

// waitsAt reports whether the step still waits for a decision on a.
func (s *stepRun) waitsAt(a *arrival) bool {
	return !s.ended && !a.decided
}

// awaitsConsumers reports whether the step starts only when no consumer is running.
func (s *stepRun) awaitsConsumers() bool {
	return s.Inspects() && !s.WhileRunning
}

// arrival is the state of an arrival at the gate.
type arrival struct {
	gate.Arrival
	faults  []*faultRun // the faults that strike here, in order
	next    int         // index of the current fault
	begun   bool        // the current fault has started
	since   time.Time   // when the hold or freeze began
	decided bool
}

// faultRun is a declared fault with its result.
type faultRun struct {
	scenario.Fault
	latest gate.Arrival         // where the fault was last applied
	rec    evidence.FaultRecord // copied into the run's record when the run is over
}

// layOut prepares steps and faults before anything starts.
func (x *execution) layOut() {
	x.ev.Record.Steps = make([]evidence.StepRecord, len(x.sc.Steps))
	x.plan = x.sc.Plan()
	for i, s := range x.sc.Steps {
		rec := &x.ev.Record.Steps[i]
		rec.Name, rec.Role = s.Name, s.LoggedRole()
		switch rec.Role {
		case scenario.RoleConsumer:
			rec.Store = x.sc.ConsumerOf(s).Store
		case scenario.RoleInspectDB:
			rec.Store = x.sc.StoreOf(s)
		}
		st := &stepRun{Step: s, index: i, rec: rec, tokens: map[string]bool{}, received: map[string]int{}, statuses: map[string]int{}}
		for _, f := range s.Faults() {
			st.faults = append(st.faults, &faultRun{Fault: f, rec: evidence.FaultRecord{
				Step:    s.Name,
				Kind:    f.Kind,
				How:     f.How,
				At:      string(f.At),
				Message: f.Message,
				Arrival: f.Arrival,
				Wanted:  f.Wanted(),
			}})
			killsProcess := f.Kind == scenario.KindHalt && f.How != scenario.HowCut && (f.How != scenario.HowTerm || s.RoleName() == scenario.RoleProgram)
			if killsProcess {
				rec.Planned = gate.ExitHalt
			}
		}
		x.steps = append(x.steps, st)
	}
}

// run is the run loop: start the steps that are due, decide arrivals, then wait for the next
// event.
func (x *execution) run(ctx context.Context) {
	x.limit = cmp.Or(x.Timeout, x.sc.Timeout.Std(), scenario.DefaultTimeout)
	x.deadline = time.Now().Add(x.limit)
	x.polled = time.Now()
	died, cancelled := x.Control.Died(), ctx.Done()
	x.startServices(ctx)
	defer x.stopServices(ctx)
	for !x.finished() {
		if !x.ending {
			x.advance(ctx)
		}
		if x.finished() {
			break
		}
		select {
		case happened := <-x.events.queue:
			happened()
		case <-time.After(time.Until(x.nextPoll())):
			x.asked = time.Time{}
			if !x.ending {
				x.conclude(ctx)
			}
			x.polled = time.Now()
		case <-died:
			died = nil
			x.brokerGone("the broker died in mid-run")
		case <-cancelled:
			cancelled = nil
			x.interrupt()
		case <-time.After(time.Until(x.nextDeadline())):
			x.expire()
		}
	}
	x.wrapUp(ctx)
}

// wrapUp ends leftover processes and records the faults and the broker's final state.
func (x *execution) wrapUp(ctx context.Context) {
	if x.sc.Foreign() { // a killed role cannot end its program
		process.EndMarked(scenario.EnvRun + "=" + x.ev.Record.Run + "/")
	}
	for _, s := range x.steps {
		for _, f := range s.faults {
			x.ev.Record.Faults = append(x.ev.Record.Faults, f.rec)
		}
	}
	if !x.ending {
		s, err := x.ask(ctx)
		x.ev.State(evidence.StateRecord{At: evidence.AtEnd, Of: x.dest.Name()}, s, err)
		if errors.Is(err, brokers.ErrConnectionLost) {
			x.checkBroker(ctx)
		}
	}
}

// checkBroker probes the broker after a lost connection, because Control.Died may fire only later.
func (x *execution) checkBroker(ctx context.Context) {
	bounded, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	if _, err := x.Driver.Probe(bounded, x.Control.Origin().Address); err != nil && ctx.Err() == nil {
		select { // the broker's log is complete only after its exit
		case <-x.Control.Died():
		case <-time.After(lastChance):
		}
		x.brokerGone(fmt.Sprintf("the broker went away in mid-run: %v", err))
	}
}

// brokerGone spoils and aborts the run.
func (x *execution) brokerGone(how string) {
	x.ev.Spoil("%s", how)
	if s := brokers.LastWords(x.Control.Log()); s != "" {
		x.ev.Spoil("the broker's last lines: %s", s) // kept separate, because the report repeats the first reason for each assertion
	}
	x.end(syscall.SIGKILL)
}

// finished reports whether there is nothing more to wait for.
func (x *execution) finished() bool {
	for _, s := range x.steps {
		willStart := !s.started && !x.ending
		if s.active() || willStart {
			return false
		}
	}
	return true
}

// advance decides arrivals and starts steps until no more progress is possible.
func (x *execution) advance(ctx context.Context) {
	for again := true; again && !x.ending; {
		again = x.decideAll(ctx)
		for _, s := range x.steps {
			ready := !s.started && !x.ending && x.canStart(ctx, s)
			if ready {
				x.start(ctx, s)
				again = true
			}
		}
		if x.finishing() {
			again = true
		}
	}
	for _, s := range x.cuts() {
		if !s.told { // the client had not connected to the gate yet
			x.cut(s)
		}
	}
}

func (x *execution) interrupt() {
	x.ev.Record.Interrupted = true
	x.ev.Spoil("interrupted")
	x.end(syscall.SIGKILL)
}

// nextDeadline returns the earliest deadline. Deadlines are suspended during an interactive prompt
// or a broker action.
func (x *execution) nextDeadline() time.Time {
	suspended := x.prompt != nil || x.acting > 0 && !x.ending
	if suspended {
		return time.Now().Add(time.Hour)
	}
	d := x.deadline
	for _, s := range x.steps {
		if s.hasDeadline() && s.deadline.Before(d) {
			d = s.deadline
		}
	}
	return d
}

// extend postpones all deadlines by d.
func (x *execution) extend(d time.Duration) {
	x.deadline = x.deadline.Add(d)
	for _, s := range x.steps {
		if !s.deadline.IsZero() {
			s.deadline = s.deadline.Add(d)
		}
	}
}

// expire aborts a run that has timed out.
func (x *execution) expire() {
	if x.ending { // SIGQUIT was not enough
		x.signalAll(syscall.SIGKILL)
		x.deadline = time.Now().Add(time.Hour) // SIGKILL needs no deadline
		return
	}
	for _, s := range x.steps {
		if s.hasDeadline() && !time.Now().Before(s.deadline) {
			x.ev.Spoil("%s timed out after %s: %s", s.Name, s.Timeout.Std(), x.waitingFor())
		}
	}
	if !time.Now().Before(x.deadline) {
		x.ev.Spoil("timed out after %s: %s", x.limit, x.waitingFor())
	}
	x.end(syscall.SIGQUIT)
	x.deadline = time.Now().Add(lastChance)
	for _, s := range x.steps {
		s.deadline = time.Time{}
	}
}

// waitingFor describes the state of the unfinished steps.
func (x *execution) waitingFor() string {
	var parts []string
	for _, w := range x.waits() {
		parts = append(parts, w.String())
	}
	for _, s := range x.steps {
		switch {
		case !s.started && s.After == nil:
			parts = append(parts, s.Name+" was never started")
		case !s.started, s.ended, s.undecided() != nil:
		case s.told:
			parts = append(parts, s.Name+" was told to finish but is still running")
		case s.Until != nil:
			n := 0
			for _, times := range s.received {
				n += times
			}
			parts = append(parts, fmt.Sprintf("%s has received %d of %d", s.Name, n, s.Until.Received))
		default:
			parts = append(parts, s.Name+" is running")
		}
	}
	if x.err != nil {
		parts = append(parts, "the broker did not report its state: "+x.err.Error())
	} else if x.state.Left > 0 {
		parts = append(parts, fmt.Sprintf("%s still holds %d", x.dest.Name(), x.state.Left))
	}
	return strings.Join(parts, ", ")
}

func (s *stepRun) undecided() *arrival {
	for _, a := range s.arrivals {
		if !a.decided {
			return a
		}
	}
	return nil
}

// end aborts the run by signalling every child. Frozen children are resumed so that they can exit.
func (x *execution) end(sig syscall.Signal) {
	x.ending = true
	if x.prompt != nil {
		x.prompt.cancel()
	}
	x.signalAll(sig)
}

func (x *execution) signalAll(sig syscall.Signal) {
	for _, s := range x.steps {
		if s.active() && s.child != nil {
			x.signal(s, sig)
			x.signal(s, syscall.SIGCONT)
		}
	}
}

func (x *execution) signal(s *stepRun, sig syscall.Signal) {
	s.signaled = s.signaled || sig != syscall.SIGCONT && sig != syscall.SIGSTOP
	x.ev.Note(evidence.Moment{Kind: "signal", Step: s.Name, Do: sig.String()})
	if err := s.child.signal(sig); err != nil {
		x.ev.Spoil("%v", err)
	}
}
