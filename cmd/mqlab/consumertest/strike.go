package consumertest

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
)

const (
	// gatherTimeout bounds the wait for the broker to hand out all messages of a trial.
	gatherTimeout = 500 * time.Millisecond
	// idleTimeout bounds the wait for the threads of a program to sleep.
	idleTimeout = time.Second
	// longestLine bounds the moments that are kept of one trial.
	longestLine = 100_000
)

// errStruck keeps a command of a struck program from reaching the broker.
var errStruck = errors.New("a fault has struck")

// strike is the state of a fault that waits for its place.
type strike struct {
	armed    bool                     // the driving goroutine waits for the strike
	reached  func(moment.Moment) bool // nil: the fault cannot strike any more
	passed   string                   // the moment after which the fault is to strike
	timer    *time.Timer
	where    string        // the moment at which the fault has struck
	sent     chan struct{} // closed when all messages are in the queue; deliveries wait for it
	batching bool          // fetches come back empty until all messages are in the topic
	awaited  int           // deliveries that the program's first action waits for
	slowed   map[string]bool
	slowFor  time.Duration
	rhythm   rhythm // a copy for the goroutines of the proxy and the tracer
	holding  bool   // a write is being slowed
	fed      int    // the index of the first message that was sent for this attempt
}

// arm starts a new line for count messages. Deliveries wait until release is called.
func (s *session) arm(t *trial, count int) (release func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sent := make(chan struct{})
	s.current, t.line = t, nil
	t.strike = strike{armed: true, sent: sent, batching: count > 1, rhythm: s.habits.rhythm,
		awaited: min(count, cmp.Or(s.subscription.Prefetch, count)), slowed: map[string]bool{}, slowFor: s.habits.slowFor(), fed: len(t.messages)}
	if t.Halt != (labs.Strike{}) {
		t.reached = t.Halt.Place().Finder()
	}
	return func() { close(sent) }
}

func (s *session) disarm() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.current.armed, s.current.reached = false, nil
	if s.current.timer != nil {
		s.current.timer.Stop()
	}
}

// pass puts a moment into the line. If the moment may happen, pass calls happen with the lock
// held. Otherwise pass returns errStruck.
func (s *session) pass(ctx context.Context, m moment.Moment, happen func() error) error {
	s.gather(ctx, m)
	s.mu.Lock()
	t, program := s.current, s.program
	if program == nil || program.killed {
		s.mu.Unlock()
		return errStruck
	}
	m.Time, m.Late = time.Now(), m.Late || s.late(m)
	hit := s.place(t, m)
	err := errStruck
	if !hit || survivable(t.Halt.How) {
		err = happen()
	}
	strikesAfter := t.passed == moment.Ack && t.Halt.Delay == 0
	if err == nil && strikesAfter {
		s.fire(t, "after ack")
	}
	signalled := hit && (t.Halt.How == labs.HowTerm || t.Halt.How == labs.HowTermGroup)
	s.mu.Unlock()
	if signalled { // another thread may handle the signal
		until(ctx, idleTimeout, program.idle)
	}
	return err
}

// survivable reports whether the moment still happens at which such a fault strikes.
func survivable(how string) bool {
	return slices.Contains([]string{labs.HowTerm, labs.HowTermGroup, labs.HowFreeze, labs.HowTwin, labs.Rewind}, how)
}

// place adds a moment to a trial's line, and reports whether the fault has struck before it.
func (s *session) place(t *trial, m moment.Moment) bool {
	own := slices.ContainsFunc(m.Numbers, func(n string) bool { return s.messages[n].trial == t })
	own = own || t.rhythm.lags && m.Verb == moment.Ack // a lagging commit covers only earlier messages
	beforeTheLine := len(t.line) == 0 && m.Verb != moment.Delivery && !t.Halt.Starting
	switch {
	case t.struck():
		t.recovery = append(t.recovery[:min(len(t.recovery), longestLine)], m)
		return false
	case !own && !m.Works(), beforeTheLine:
		return false
	}
	t.line = append(t.line[:min(len(t.line), longestLine)], m)
	switch m, possible := asTarget(t.Halt.How, m); {
	case t.reached == nil, !possible:
	case t.passed != "":
		return m.Verb != moment.Delivery && !m.Provisional && s.fire(t, "before "+m.String())
	case !t.reached(m):
	case t.Halt.After == "":
		return s.fire(t, "before "+m.String())
	default:
		t.passed = m.String()
		if delay := t.Halt.Delay.Std(); delay > 0 {
			t.timer = time.AfterFunc(delay, func() { s.locked(func() { s.fire(t, delay.String()+" after "+t.passed) }) })
		}
	}
	return false
}

// fire carries out a fault if the fault is still armed. The caller holds the lock.
func (s *session) fire(t *trial, where string) bool {
	if t.reached == nil {
		return false
	}
	status := "disturbed"
	switch t.Halt.How {
	case labs.HowTerm, labs.HowTermGroup:
		s.program.Signal(syscall.SIGTERM, t.Halt.How == labs.HowTermGroup)
		s.program.stopping = true
	case labs.HowCut, labs.HowRestartBroker:
		s.launcher.Sever()
		status, s.subscribed = "cut", false
	case labs.HowFreeze:
		s.program.Signal(syscall.SIGSTOP, true)
	case labs.HowKillWorker:
		_ = syscall.Kill(t.line[len(t.line)-1].Worker, syscall.SIGKILL) // fails if the worker has just ended
	case labs.HowFailWrite:
		s.program.Fail(t.line[len(t.line)-1].Thread)
	case labs.HowTwin, labs.Rewind:
	default:
		s.program.Kill()
		status, s.program.killed = "crash_injected", true
	}
	t.note(nil, status, "fault", cmp.Or(t.Halt.How, labs.HowKill)+" "+where)
	t.reached, t.where = nil, where
	return true
}

// gather holds deliveries until all messages of the trial are in the queue, and the program's
// first action until the program has as many messages as its prefetch allows.
func (s *session) gather(ctx context.Context, m moment.Moment) {
	s.mu.Lock()
	t := s.current
	sent, waits := t.sent, t.awaited > 0 && len(t.line) > 0
	s.mu.Unlock()
	switch {
	case m.Verb == moment.Delivery && sent != nil:
		<-sent
	case waits:
		until(ctx, gatherTimeout, func() (all bool) {
			s.locked(func() { all = t.awaited <= 0 || t.struck() })
			return all
		})
		s.locked(func() { t.awaited = 0 })
	}
}

// late reports whether a moment is work that no redelivery would make up for: the first work
// that mentions an acknowledged message, or any work when all messages are acknowledged.
func (s *session) late(m moment.Moment) bool {
	ours := s.current.messages[s.current.fed:]
	open := slices.ContainsFunc(ours, func(o *message) bool { return o.owed > 0 })
	return m.Works() && (!open || slices.ContainsFunc(ours, func(o *message) bool {
		return o.owed == 0 && len(o.work) == 0 && slices.Contains(m.Numbers, o.Number)
	}))
}
