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
	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// execution is one run while it goes on. Everything in it belongs to the
// goroutine of run; the children and the gate speak to it through events.
type execution struct {
	*Runner
	lab       *labs.Lab
	sc        *labs.Scenario
	dest      brokers.Destination
	ev        *evidence.Folder
	door      *gate.Server
	inspector brokers.Inspector
	events    events

	plan   labs.Plan
	steps  []*stepRun
	sink   *sink               // nil unless a consumer has effects
	stores map[string]Database // beside the consumers' files, by name
	finish []*stepRun          // consumers to be told to finish, one after the other
	outlook
	limit    time.Duration // of the whole run
	deadline time.Time
	heard    time.Time // when the last line of ours came
	down     bool      // the broker cannot answer: the scenario has ended or paused it
	ending   bool      // the children are being ended early
	hand     *asked    // nil unless somebody is asked
	acting   int       // what is being done to the broker
	handsOff bool      // nobody is asked any more
	failed   error     // why there is nothing to judge
}

// stepRun is one step of the plan.
type stepRun struct {
	labs.Step
	index     int
	rec       *evidence.StepRecord
	child     *child
	guest     *gate.Guest
	started   bool
	ended     bool
	deadline  time.Time
	isDue     bool // what it waits for has come
	told      bool // finish was sent; of a cut: the client was asked
	signaled  bool // the runner has sent a signal that ends a process
	cutByHand bool // a client may end of it, or come back
	faults    []*faultRun
	halting   *faultRun          // what was to end the process
	received  map[string]int     // deliveries by message
	log       []evidence.LogLine // our own lines
	tokens    map[string]bool    // waiting lines that were read
	early     []gate.Arrival     // arrivals whose line was not read yet
	standing  []*standing        // arrivals in the runner's order, decided ones too
}

// standing is one arrival at the gate.
type standing struct {
	gate.Arrival
	faults  []*faultRun // what strikes here, in order
	next    int         // the fault that is being dealt with
	begun   bool        // its stop or signal was sent
	since   time.Time   // from when on it was held or frozen
	decided bool
}

// faultRun is a declared fault and what became of it.
type faultRun struct {
	labs.Fault
	rec evidence.FaultRecord // copied into the run's record when the run is over
}

// layOut prepares steps and faults before anything starts.
func (x *execution) layOut() {
	x.ev.Record.Steps = make([]evidence.StepRecord, len(x.sc.Steps))
	x.plan = x.sc.Plan()
	for i, s := range x.sc.Steps {
		rec := &x.ev.Record.Steps[i]
		rec.Name, rec.Role = s.Name, s.LoggedRole()
		switch rec.Role {
		case labs.RoleConsumer:
			rec.Store = x.sc.ConsumerOf(s).Store
		case labs.RoleInspectDB:
			rec.Store = x.sc.StoreOf(s)
		}
		st := &stepRun{Step: s, index: i, rec: rec, tokens: map[string]bool{}, received: map[string]int{}}
		for _, f := range s.Faults() {
			st.faults = append(st.faults, &faultRun{Fault: f, rec: evidence.FaultRecord{Step: s.Name, Kind: f.Kind, How: f.How,
				At: string(f.At), Message: f.Message, Arrival: f.Arrival, Wanted: f.Wanted()}})
			if f.Kind == labs.KindHalt && f.How != labs.HowCut && (f.How != labs.HowTerm || s.RoleName() == labs.RoleProgram) {
				rec.Planned = gate.ExitHalt
			}
		}
		x.steps = append(x.steps, st)
	}
}

// run is the loop: start what can start, decide what can be decided, then wait
// for the next thing to happen.
func (x *execution) run(ctx context.Context) {
	x.limit = cmp.Or(x.Timeout, x.sc.Timeout.Std(), labs.DefaultTimeout)
	x.deadline = time.Now().Add(x.limit)
	polled := time.Now()
	died, cancelled := x.Control.Died(), ctx.Done()
	x.serve(ctx)
	defer x.unserve(ctx)
	for !x.settled() {
		if !x.ending {
			x.advance(ctx)
		}
		if x.settled() {
			break
		}
		select {
		case happened := <-x.events.queue:
			happened()
		case <-time.After(time.Until(polled.Add(x.pause()))):
			x.asked = time.Time{}
			if !x.ending {
				x.conclude(ctx)
			}
			polled = time.Now()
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
	if x.sc.Foreign() { // a role that was killed could not do it
		process.EndMarked(labs.EnvRun + "=" + x.ev.Record.Run + "/")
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

// checkBroker looks whether the broker is still there after a connection was
// lost: the news that its process has ended may come later.
func (x *execution) checkBroker(ctx context.Context) {
	bounded, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	if _, err := x.Driver.Probe(bounded, x.Control.Origin().Address); err != nil && ctx.Err() == nil {
		select { // what it said last can be read when it has ended
		case <-x.Control.Died():
		case <-time.After(lastChance):
		}
		x.brokerGone(fmt.Sprintf("the broker went away in mid-run: %v", err))
	}
}

// brokerGone ends the run: what its roles did since then proves nothing.
func (x *execution) brokerGone(how string) {
	x.ev.Spoil("%s", how)
	if s := brokers.LastWords(x.Control.Log()); s != "" {
		x.ev.Spoil("the broker's last lines: %s", s) // a reason of its own: it is long, and the first is said for each assertion
	}
	x.end(syscall.SIGKILL)
}

// settled reports whether there is nothing more to wait for.
func (x *execution) settled() bool {
	for _, s := range x.steps {
		if s.started && !s.ended || !s.started && !x.ending {
			return false
		}
	}
	return true
}

// advance does everything that can be done now.
func (x *execution) advance(ctx context.Context) {
	for again := true; again && !x.ending; {
		again = x.decideAll(ctx)
		for _, s := range x.steps {
			if !s.started && !x.ending && x.canStart(ctx, s) {
				x.start(ctx, s)
				again = true
			}
		}
		if x.finishing() {
			again = true
		}
	}
	for _, s := range x.cuts() {
		if !s.told { // its client had not come to the gate yet
			x.cut(s)
		}
	}
}

func (x *execution) interrupt() {
	x.ev.Record.Interrupted = true
	x.ev.Spoil("interrupted")
	x.end(syscall.SIGKILL)
}

// nextDeadline is when the first of the bounds is reached. They stand still while
// somebody is asked and while something is done to the broker.
func (x *execution) nextDeadline() time.Time {
	if x.hand != nil || x.acting > 0 && !x.ending {
		return time.Now().Add(time.Hour)
	}
	d := x.deadline
	for _, s := range x.steps {
		if s.started && !s.ended && !s.deadline.IsZero() && s.deadline.Before(d) {
			d = s.deadline
		}
	}
	return d
}

// extend moves the bounds by the time in which they stood still.
func (x *execution) extend(d time.Duration) {
	x.deadline = x.deadline.Add(d)
	for _, s := range x.steps {
		if !s.deadline.IsZero() {
			s.deadline = s.deadline.Add(d)
		}
	}
}

// expire ends a run that waits for something that does not come.
func (x *execution) expire() {
	if x.ending { // SIGQUIT was not enough
		x.signalAll(syscall.SIGKILL)
		x.deadline = time.Now().Add(time.Hour) // a killed process ends
		return
	}
	for _, s := range x.steps {
		if s.started && !s.ended && !s.deadline.IsZero() && !time.Now().Before(s.deadline) {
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

// waitingFor says where the steps stand.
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
			parts = append(parts, s.Name+" was told to finish and goes on")
		case s.Until != nil:
			n := 0
			for _, times := range s.received {
				n += times
			}
			parts = append(parts, fmt.Sprintf("%s has received %d of %d", s.Name, n, s.Until.Received))
		default:
			parts = append(parts, s.Name+" runs")
		}
	}
	if x.err != nil {
		parts = append(parts, "the broker did not say its numbers: "+x.err.Error())
	} else if x.state.Left > 0 {
		parts = append(parts, fmt.Sprintf("%s still holds %d", x.dest.Name(), x.state.Left))
	}
	return strings.Join(parts, ", ")
}

func (s *stepRun) undecided() *standing {
	for _, a := range s.standing {
		if !a.decided {
			return a
		}
	}
	return nil
}

// end stops every child early; a stopped one is thawed, or it could not end.
func (x *execution) end(sig syscall.Signal) {
	x.ending = true
	if x.hand != nil {
		x.hand.cancel()
	}
	x.signalAll(sig)
}

func (x *execution) signalAll(sig syscall.Signal) {
	for _, s := range x.steps {
		if s.started && !s.ended && s.child != nil {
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
