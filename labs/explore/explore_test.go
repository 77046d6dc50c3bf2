package explore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/runtest"
	"github.com/mqlab/mqlab/labs/source"
)

// These tests run the engine against a fake program in fake time, on any platform.

// inWorld calls a test with an engine whose probe reads the table "done".
func inWorld(t *testing.T, w *runtest.World, test func(*testing.T, *Engine)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		test(t, &Engine{
			Scenario: &labs.Scenario{Message: "order-{n}", Test: &labs.Test{Probe: "exec:done", Wait: source.Duration(time.Second)}},
			Setup:    history.Setup{Choice: history.Choice{Skip: beyondCrashes()}},
			Source:   w.Source(),
			SentWord: "produced",
			Open:     w.Open,
			Clock:    timing.System{},
			Read:     w.Read,
			Reserve:  w.Reserve,
			Judge:    assert.Findings,
			Progress: func(Progress) {},
		})
	})
}

func runEngine(t *testing.T, e *Engine) *judged {
	t.Helper()
	return judgeResult(t, need(e.Run(t.Context()))(t))
}

func (r *judged) failed() (faults []string) {
	for _, f := range r.findings {
		if f.Fails() {
			faults = append(faults, f.Fault)
		}
	}
	return faults
}

func TestEachFaultCostsOneStart(t *testing.T) {
	inWorld(t, &runtest.World{Handle: runtest.StoreThenAck}, func(t *testing.T, e *Engine) {
		r := runEngine(t, e).expect(t, safe)
		r.expectCauses(t, none)
		var faults []string
		for _, f := range r.findings {
			if f.Outcome != evidence.NotTried {
				faults = append(faults, f.Fault)
			}
		}
		// Users' files hold these names.
		want := []string{
			"baseline run", "six messages, before the first ack", "connection cut", "before write done: order-#",
			"SIGTERM in the longest pause", "on delivery", "connection cut after the ack", "connection cut during the work",
			"six messages, after the first ack", "before the ack", "six messages, at a write after its ack",
			"SIGTERM amid six messages", "amid six messages", "after the ack",
		}
		if !slices.Equal(faults, want) {
			t.Errorf("the faults are %q, want %q", faults, want)
		}
		const planned = 4 // two for the baseline run, a fresh instance for "on delivery", and the last look
		if starts, struck := r.History.Course.Starts, len(r.History.Struck()); starts != struck+planned {
			t.Errorf("%d starts for %d strikes", starts, struck)
		}
	})
}

func TestGapIsFoundAndRepeatedAlone(t *testing.T) {
	inWorld(t, &runtest.World{Handle: runtest.MarkThenWork}, func(t *testing.T, e *Engine) {
		e.Setup.Choice.Only = []string{"before write", "before the ack"}
		r := runEngine(t, e).expect(t, notSafe)
		r.expectCauses(t, skipped)
		if got := r.failed(); !slices.Equal(got, []string{"before write done: order-#"}) {
			t.Errorf("the failed faults are %q, want only the kill in the gap", got)
		}
		if again := r.History.Reproduction; again == nil || again.Sporadic || len(again.Faults) != 1 {
			t.Errorf("the reproduction is %+v, want a single fault", again)
		}
	})
}

func TestFailureThatDoesNotReturnIsSporadic(t *testing.T) {
	dropped := false
	dropsOnce := func(p *runtest.Process, id string) {
		if !dropped && p.InHand.Redelivered != "" && !p.Has("done", id) {
			dropped = true
			p.Ack()
			return
		}
		runtest.StoreThenAck(p, id)
	}
	inWorld(t, &runtest.World{Handle: dropsOnce}, func(t *testing.T, e *Engine) {
		h := runEngine(t, e).expect(t, notSafe).History
		if again := h.Reproduction; again == nil || !again.Sporadic || len(again.Faults) != len(h.Struck()) {
			t.Errorf("the reproduction is %+v, want all faults", again)
		}
	})
}

// A poll that backs off can be quick in the first instance, and slow in the one whose path the search follows.
func TestPathHasWorkThatComesLaterThanAtFirst(t *testing.T) {
	w := &runtest.World{
		Start: func(p *runtest.Process) { p.Insert("starts", "") },
		Handle: func(p *runtest.Process, id string) {
			p.Ack()
			if len(p.World.Rows("starts")) > 2 {
				time.AfterFunc(5*time.Second, func() { p.Store("done", id) })
			} else {
				p.Store("done", id)
			}
		},
	}
	inWorld(t, w, func(t *testing.T, e *Engine) {
		path := runEngine(t, e).History.Profile.One
		if last := path[len(path)-1]; last.Target != "done" || !slices.Equal(last.Numbers, path[0].Numbers) {
			t.Errorf("the path is %v, want it to end with the work of its message", path)
		}
	})
}

func TestLateWorkIsAwaited(t *testing.T) {
	const lag = 5 * time.Second
	w := &runtest.World{}
	w.Handle = func(p *runtest.Process, id string) {
		p.Store("inbox", id)
		p.Ack()
	}
	w.Start = func(p *runtest.Process) {
		go func() { // ends with the process
			for p.Sleep(lag) {
				for _, id := range w.Rows("inbox") {
					p.Store("done", id)
				}
			}
		}()
	}
	inWorld(t, w, func(t *testing.T, e *Engine) {
		e.Scenario.Test.Wait = 0
		r := runEngine(t, e).expect(t, safe)
		r.expectCauses(t, none)
		if h := r.History; h.Course.Horizon.Reached < 2*lag || h.Course.Horizon.Skipped > 0 {
			t.Errorf("the horizon is %+v, want real time", h.Course.Horizon)
		}
	})
}

func TestARestartThatStillComputesGetsMoreTime(t *testing.T) {
	for _, c := range []struct {
		computes bool
		takes    time.Duration
		want     assert.Outcome
	}{{true, 100 * time.Second, safe}, {false, 100 * time.Second, notSafe}, {true, time.Hour, notSafe}} {
		start := func(p *runtest.Process) {
			recovers := false
			p.World.Locked(func() { recovers = len(p.World.Queue) > 0 && p.World.Queue[0].Redelivered != "" })
			if recovers {
				p.Computes.Store(c.computes)
				p.Sleep(c.takes)
				p.Computes.Store(false)
			}
		}
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			inWorld(t, &runtest.World{Start: start, Handle: runtest.StoreThenAck}, func(t *testing.T, e *Engine) {
				e.Setup.Choice.Only = []string{"before the ack"}
				runEngine(t, e).expect(t, c.want)
			})
		})
	}
}

func TestAckBeforeTheWorkIsLost(t *testing.T) {
	ackThenStore := func(p *runtest.Process, id string) {
		p.Ack()
		p.Insert("done", id)
	}
	inWorld(t, &runtest.World{Handle: ackThenStore}, func(t *testing.T, e *Engine) {
		e.Setup.Choice.Only = []string{"after the ack"}
		runEngine(t, e).expect(t, notSafe).expectCauses(t, ackedEarly)
	})
}

func TestOnlyNamesTheFaultThatHasNotStruck(t *testing.T) {
	inWorld(t, &runtest.World{Handle: runtest.StoreThenAck}, func(t *testing.T, e *Engine) {
		e.Setup.Choice.Only = []string{"at a write after its ack"}
		r := runEngine(t, e).expect(t, assert.Inconclusive)
		const want = `"six messages, at a write after its ack" has not struck: the program has not reached its place`
		if !slices.ContainsFunc(r.findings, func(f evidence.Finding) bool { return f.Reason == want }) {
			t.Errorf("no finding has the reason %s", want)
		}
	})
}

// lockFor returns a handler whose lock outlives a crash.
func lockFor(lease time.Duration) func(*runtest.Process, string) {
	var expires time.Time
	return func(p *runtest.Process, id string) {
		if !p.Sleep(time.Until(expires)) {
			return
		}
		expires = time.Now().Add(lease)
		if p.Store("done", id); p.Ctx.Err() == nil {
			expires = time.Time{}
		}
		p.Ack()
	}
}

func TestLockOfAMinuteIsOutlasted(t *testing.T) {
	inWorld(t, &runtest.World{Handle: lockFor(time.Minute)}, func(t *testing.T, e *Engine) {
		e.Setup.Choice.Only = []string{"before write"}
		if c := runEngine(t, e).expect(t, safe).History.Course; c.Ended.Sub(c.Started) < time.Minute {
			t.Errorf("the test took %s, so no crash has left the lock behind", c.Ended.Sub(c.Started))
		}
	})
}

func TestStuckProgramGetsNoFurtherFault(t *testing.T) {
	inWorld(t, &runtest.World{Handle: lockFor(time.Hour)}, func(t *testing.T, e *Engine) {
		e.Setup.Choice.Only = []string{"before write", "on delivery"}
		r := runEngine(t, e).expect(t, notSafe)
		r.expectCauses(t, hangs)
		last := r.findings[slices.IndexFunc(r.findings, func(f evidence.Finding) bool { return f.Fault == "on delivery" })]
		if !strings.Contains(last.Reason, "had not recovered") {
			t.Errorf("the last fault is %+v, want not tried", last)
		}
		if c := r.History.Course; c.Ended.Sub(c.Started) > timing.DefaultPatience+15*time.Second {
			t.Errorf("the test took %s; the last look must not wait the whole time again", c.Ended.Sub(c.Started))
		}
	})
}

func TestCrashLoopBacksOff(t *testing.T) {
	diesOfADuplicate := func(p *runtest.Process, id string) {
		if p.Has("done", id) {
			p.Kill()
		}
		runtest.StoreThenAck(p, id)
	}
	inWorld(t, &runtest.World{Handle: diesOfADuplicate}, func(t *testing.T, e *Engine) {
		r := runEngine(t, e).expect(t, notSafe)
		r.expectCauses(t, crashLoop)
		if c := r.History.Course; float64(c.Starts) > c.Ended.Sub(c.Started).Seconds()+40 {
			t.Errorf("%d starts in %s, want about one a second", c.Starts, c.Ended.Sub(c.Started))
		}
	})
}

func TestIgnoredSIGTERMCostsTheGracePeriodOnce(t *testing.T) {
	w := &runtest.World{Handle: runtest.StoreThenAck}
	w.Start = func(p *runtest.Process) { w.Locked(func() { p.IgnoresSignals = true }) }
	inWorld(t, w, func(t *testing.T, e *Engine) {
		e.Setup.Choice.Only = []string{"on delivery"}
		h := runEngine(t, e).expect(t, safe).History
		took := h.Course.Ended.Sub(h.Course.Started)
		if !h.Profile.Process.Stubborn || took < timing.Grace || took > 2*timing.Grace {
			t.Errorf("the test took %s, with the profile %+v", took, h.Profile.Process)
		}
	})
}

func TestAFirstMessageThatKeepsComingBackEndsTheTestEarly(t *testing.T) {
	givesBack := func(p *runtest.Process, _ string) { p.Sleep(100 * time.Millisecond) } // it stays in hand, and so comes again
	inWorld(t, &runtest.World{Handle: givesBack}, func(t *testing.T, e *Engine) {
		stall := runEngine(t, e).History.Trials[0].Stall
		if stall == nil || stall.Circling == nil || stall.Waited > timing.DefaultPatience/2 {
			t.Errorf("the baseline run has the stall %+v", stall)
		}
	})
}

func TestWorstProbeWins(t *testing.T) {
	alsoMails := func(p *runtest.Process, id string) {
		p.Insert("mails", id)
		runtest.StoreThenAck(p, id)
	}
	inWorld(t, &runtest.World{Handle: alsoMails}, func(t *testing.T, e *Engine) {
		e.Scenario.Test.MoreProbes = []string{"exec:mails"}
		r := runEngine(t, e).expect(t, notSafe)
		r.expectCauses(t, redone)
		for _, f := range r.findings {
			if f.Fails() != (f.Probe == "exec:mails") {
				t.Errorf("%s: %s names the probe %q", f.Fault, f.Outcome, f.Probe)
			}
		}
	})
}

func TestEmptySecondProbeIsNamed(t *testing.T) {
	inWorld(t, &runtest.World{Handle: runtest.StoreThenAck}, func(t *testing.T, e *Engine) {
		e.Scenario.Test.MoreProbes = []string{"exec:nonesuch"}
		const want = `the probe "exec:nonesuch" shows none of the messages`
		if r := runEngine(t, e).expect(t, assert.Inconclusive); len(r.findings) != 1 || r.findings[0].Reason != want {
			t.Errorf("the findings are %+v, want only %q", r.findings, want)
		}
	})
}

func TestBrokenProbeLeavesNoVerdict(t *testing.T) {
	inWorld(t, &runtest.World{Handle: runtest.MarkThenWork}, func(t *testing.T, e *Engine) {
		e.Progress = func(p Progress) {
			if p.Phase == LastLook {
				e.Read = nil
			}
		}
		read := e.Read
		e.Read = func(ctx context.Context, p labs.Probe) ([]string, error) {
			if e.Read == nil {
				return nil, errors.New("the database is gone")
			}
			return read(ctx, p)
		}
		r := runEngine(t, e).expect(t, assert.Inconclusive)
		if c := r.History.Course; c.Stage != history.Faults || r.findings[0].Outcome != evidence.Once {
			t.Errorf("the stage is %s, and the baseline run is %s", c.Stage, r.findings[0].Outcome)
		}
	})
}

func TestDeadSourceIsAnErrorAndNoFinding(t *testing.T) {
	w := &runtest.World{Handle: runtest.StoreThenAck}
	inWorld(t, w, func(t *testing.T, e *Engine) {
		e.Progress = func(p Progress) {
			if p.Number == 3 {
				w.Locked(func() { w.Failure = errSourceDied })
			}
		}
		if _, err := e.Run(t.Context()); !errors.Is(err, errSourceDied) {
			t.Errorf("the error is %v, want %v", err, errSourceDied)
		}
	})
}

// synctest fails the test if a goroutine is left.
func TestInterruptionEndsEverything(t *testing.T) {
	for delay := time.Duration(0); delay < 2*time.Second; delay += 97 * time.Millisecond {
		t.Run(delay.String(), func(t *testing.T) {
			inWorld(t, &runtest.World{Handle: runtest.MarkThenWork}, func(t *testing.T, e *Engine) {
				ctx, cancel := context.WithTimeout(t.Context(), delay)
				defer cancel()
				if _, err := e.Run(ctx); err == nil || !strings.HasPrefix(err.Error(), "interrupted") {
					t.Errorf("the error is %v, want an interruption", err)
				}
			})
		})
	}
}

var errSourceDied = errors.New("the source has died")
