package consumertest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// trial is one fault with its messages and its evidence. The baseline run is a trial without
// a strike.
type trial struct {
	labs.Injection
	began, ended time.Time
	stall        *stall     // why the program did not recover
	erased       []*message // messages of earlier trials that this fault removed from the probe
	repeated     []*message // uncommitted messages of earlier trials that this fault has duplicated
	left         int        // how often the probe showed the first message right after the crash
	point        int        // of a crash of the search: the number of the following step, from 1
	finding      evidence.Finding
	needs        []labs.Injection // the faults that repeat the failure
	sporadic     bool             // the failure did not return when the fault was repeated

	// Guarded by the session's lock.
	strike
	messages  []*message
	line      line           // from the first delivery to the strike
	recovery  line           // after the strike
	unmarked  map[string]int // publishes that mention no message, by destination
	log       []entry
	output    map[string]*tail // by step
	restarted bool             // since the strike
}

func (t *trial) struck() bool { return t.where != "" }

func (t *trial) tried() bool {
	return t.finding.Outcome != evidence.NotTried && t.finding.Outcome != evidence.NotReached
}

func (t *trial) fails() bool { return t.finding.Outcome.Failed() && !t.finding.Warning }

// begin makes a new trial the current trial.
func (s *session) begin(f labs.Injection) *trial {
	f.Name = cmp.Or(f.Name, f.Halt.String())
	t := &trial{Injection: f, began: time.Now(), unmarked: map[string]int{}, output: map[string]*tail{}}
	s.trials = append(s.trials, t)
	s.locked(func() { s.current = t })
	return t
}

// omit records a fault that cannot be tried.
func (s *session) omit(f labs.Injection, reason string) *trial {
	f.Name = cmp.Or(f.Name, f.Halt.String())
	t := &trial{Injection: f, began: time.Now(), finding: evidence.Finding{Fault: f.Name, Outcome: evidence.NotTried, Reason: reason}}
	s.trials = append(s.trials, t)
	return t
}

// inject strikes the program while it handles new messages, and waits until it has recovered.
// If the program does not reach the place, the alternatives are tried with further messages.
func (s *session) inject(ctx context.Context, f labs.Injection, alternatives ...labs.Strike) (*trial, error) {
	if reason := s.impossible(f); reason != "" {
		return s.omit(f, reason), nil
	}
	if s.needsRestart(f) {
		if err := s.retire(ctx); err != nil {
			return nil, err
		}
	}
	t, before := s.begin(f), s.seen.times
	s.progress(t.Name)
	if f.NewGroup {
		if joined, err := s.joinAsNew(ctx, t); !joined {
			return t, err
		}
	}
	w := s.habits.armedWindow()
	w.hasty = f.Halt.Acked && f.Halt.Slow // the timer fires while a write is held
	err := s.feed(ctx, t, max(1, f.Messages), w)
	missed := func() bool { return err == nil && t.stall == nil && !t.struck() }
	for ; missed() && len(alternatives) > 0; alternatives = alternatives[1:] {
		s.locked(func() { t.Halt = alternatives[0] })
		err = s.feed(ctx, t, max(1, f.Messages), w)
	}
	if err == nil && t.struck() {
		err = s.recover(ctx, t)
	}
	if err != nil {
		return nil, err
	}
	t.ended = time.Now()
	s.review(t, before)
	return t, nil
}

// needsRestart reports whether the running instance is too old for a fault.
func (s *session) needsRestart(f labs.Injection) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	asGoodAsNew := s.habits.topic && !s.program.used && !f.Halt.Starting
	return f.NewGroup || f.Fresh && !asGoodAsNew
}

// impossible returns why a fault cannot be tried, or "".
func (s *session) impossible(f labs.Injection) string {
	switch origin := s.Broker.Origin(); {
	case !s.selects(f.Name):
		return leftOut
	case f.NewGroup && s.Protocol.HideCommits == nil:
		return "mqlab cannot make a group look new on this broker"
	case f.NewGroup && s.habits.ownOffsets:
		return "the program keeps its own offsets"
	case f.Halt.How != labs.HowRestartBroker, s.blocked != "":
		return s.blocked
	case slices.Contains(origin.Lacks, brokers.Durable):
		return "the simulated broker keeps no messages over a restart"
	case origin.Adopted:
		return "mqlab restarts only a broker that it has started for this test"
	}
	return ""
}

// feed hands the program new messages all at once. It returns when the trial's fault has
// struck or the program is at rest.
func (s *session) feed(ctx context.Context, t *trial, count int, w window) error {
	atOnce := count
	if t.Every > 0 {
		atOnce = 1
	}
	release := s.arm(t, atOnce)
	err := s.send(ctx, t, atOnce)
	release()
	for sent := atOnce; sent < count && err == nil; sent++ {
		if until(ctx, t.Every.Std(), func() bool { return s.state().struck }) {
			break
		}
		err = s.send(ctx, t, 1)
	}
	if err == nil {
		t.stall, err = s.await(ctx, w, t)
	}
	s.disarm()
	return err
}

// recover does what the program's platform would do after the fault, and waits for rest.
func (s *session) recover(ctx context.Context, t *trial) (err error) {
	switch t.Halt.How {
	case labs.HowCut, labs.HowKillWorker, labs.HowFailWrite: // the program carries on, or it ends and is restarted
	case labs.HowFreeze, labs.HowTwin:
		return s.rival(ctx, t)
	case labs.Rewind:
		if err = s.rewind(ctx, t); err != nil {
			return err
		}
	case labs.HowRestartBroker:
		s.disconnect(ctx)
		if err = s.Broker.Act(ctx, brokers.Restart); err != nil {
			return fmt.Errorf("restart the broker: %w", err)
		}
	default:
		if err = s.bury(ctx); err != nil {
			return err
		}
		s.look(ctx)
		t.left = s.seen.times[t.messages[len(t.messages)-1].Number]
	}
	if err = s.send(ctx, t, t.Meanwhile); err != nil {
		return err
	}
	if t.stall, err = s.awaitRecovery(ctx, t); err != nil {
		return err
	}
	return s.replaceDamaged(ctx, t)
}

// review notes what a fault has left behind. before is the probe's result before the fault.
func (s *session) review(t *trial, before map[string]int) {
	if t.stall != nil {
		s.blocked = notRecovered
	}
	for _, m := range messagesOf(s.trials) {
		gone := before[m.Number] > 0 && s.seen.times[m.Number] == 0
		if gone && !m.erased {
			m.erased, t.erased = true, append(t.erased, m)
		}
		done := s.seen.times[m.Number] > 0
		s.habits.sweeps = s.habits.sweeps || m.suspect && done
		m.suspect = !done && !s.habits.exclusive && s.seen.err == nil
	}
	s.blameRepeats(t, before)
	s.reviewPassedOver(t)
	blind := s.habits.exclusive || s.seen.err != nil
	if s.confirming || blind {
		return
	}
	switch f := s.judge(t); {
	case f.Outcome == evidence.Lost:
		s.Say("  %s: %s is not done yet", t.Name, f.With(f.Outcome)[0])
	case f.Outcome.Failed() && !f.Warning:
		s.Say("  %s: %s", t.Name, f.Outcome)
	}
}

// progress shows the current fault and an estimate of the remaining time.
func (s *session) progress(name string) {
	done := len(s.trials) - 2 // without the baseline run and the current fault
	switch {
	case s.confirming:
		s.Status("repeating: " + name)
	case done < 1:
		s.Status("fault 1: " + name)
	default:
		const lastLook = 2 // takes about as long as two faults
		left := time.Since(s.trials[1].began) * time.Duration(max(1, s.planned-done)+lastLook) / time.Duration(done)
		s.Status(fmt.Sprintf("fault %d, about %s left: %s", done+1, max(time.Second, left.Round(time.Second)), name))
	}
}

func messagesOf(trials []*trial) (all []*message) {
	for _, t := range trials {
		all = append(all, t.messages...)
	}
	return all
}
