package experiment

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run/runtest"
	"github.com/mqlab/mqlab/servicetest/timing"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// expect runs a test of some faults, and checks its outcome. cause is that of each failure.
func (f *fakeTest) expect(t *testing.T, want assert.Outcome, cause string, only ...string) *history.History {
	t.Helper()
	f.Setup.Choice.Only = only
	h := f.history(t)
	findings := verdict.Findings(h)
	if got := verdict.Of(findings); got != want {
		t.Fatalf("the test is %s, want %s: %v", got, want, findings)
	}
	for fault, got := range failures(h) {
		if got != cause {
			t.Errorf("%s has the cause %s, want %s", fault, got, cause)
		}
	}
	return h
}

// tried names the faults that have run.
func tried(h *history.History) (faults []string) {
	for _, t := range h.Trials[1:] {
		if t.NotTried == "" {
			faults = append(faults, t.Fault.Name)
		}
	}
	return faults
}

func sorted(names []string) []string { return slices.Sorted(slices.Values(names)) }

// again returns a test that has not run yet.
func (f *fakeTest) again() *fakeTest {
	return newFakeTest(&fakeSandbox{runtest.Private{Program: f.Program, Scenario: f.Scenario, Setup: f.Setup}})
}

// Users' files hold these names.
func TestFaultsKeepTheirNames(t *testing.T) {
	withProgram(t, runtest.StoreThenAck, func(t *testing.T, f *fakeTest) {
		got := tried(f.history(t))
		for _, name := range []string{
			"six messages, before the first ack", "connection cut", inTheGap, "SIGTERM in the longest pause", "on delivery",
			"connection cut after the ack", "connection cut during the work", "six messages, after the first ack", "before the ack",
			"six messages, at a write after its ack", "SIGTERM amid six messages", "amid six messages", "after the ack",
		} {
			if !slices.Contains(got, name) {
				t.Errorf("%q is not among %q", name, got)
			}
		}
	})
}

func TestAckBeforeTheWorkIsLost(t *testing.T) {
	ackThenStore := func(p *runtest.Process, id string) {
		p.Ack()
		p.Insert("done", id)
	}
	withProgram(t, ackThenStore, func(t *testing.T, f *fakeTest) { f.expect(t, assert.Violated, "acked-early", "after the ack") })
}

func TestOnlyNamesTheFaultThatHasNotStruck(t *testing.T) {
	withProgram(t, runtest.StoreThenAck, func(t *testing.T, f *fakeTest) {
		const want = `"six messages, at a write after its ack" has not struck: the program has not reached its place`
		findings := verdict.Findings(f.expect(t, assert.Inconclusive, "", "at a write after its ack"))
		if !slices.ContainsFunc(findings, func(f evidence.Finding) bool { return f.Reason == want }) {
			t.Errorf("no finding has the reason %s", want)
		}
	})
}

func TestTimeSkipsToASweeperWithinTheHorizon(t *testing.T) {
	finishMarked := func(p *runtest.Process) {
		for _, id := range p.World.Rows("seen") {
			p.Store("done", id)
		}
	}
	for period, want := range map[time.Duration]assert.Outcome{7 * time.Minute: assert.Held, 24 * time.Hour: assert.Violated} {
		t.Run(period.String(), func(t *testing.T) {
			withProgram(t, runtest.MarkThenWork, func(t *testing.T, f *fakeTest) {
				f.Program.Start = func(p *runtest.Process) { p.World.Clock.Every(period, finishMarked)(p) }
				began := time.Now()
				if f.expect(t, want, "skipped", inTheGap); time.Since(began) > 5*time.Minute {
					t.Errorf("the test has taken %s of real time", time.Since(began))
				}
			})
		})
	}
}

func TestNoTimeSkipsWhileTheProgramComputes(t *testing.T) {
	const work = 300 * time.Millisecond
	withProgram(t, runtest.StoreThenAck, func(t *testing.T, f *fakeTest) {
		var runs []time.Duration
		job := func(p *runtest.Process) {
			p.Computes.Store(true)
			defer p.Computes.Store(false)
			began, _ := p.World.Clock.Now()
			if p.Sleep(work) {
				ended, _ := p.World.Clock.Now()
				f.Program.Locked(func() { runs = append(runs, ended.Sub(began)) })
			}
		}
		f.Program.Start = func(p *runtest.Process) { p.World.Clock.Every(time.Minute, job)(p) }
		f.expect(t, assert.Held, "", "before the ack")
		if len(runs) == 0 || slices.Max(runs) > work {
			t.Errorf("on the program's clock its job has taken %s, want %s each time", runs, work)
		}
	})
}

func TestLateWorkIsAwaited(t *testing.T) {
	storeForLater := func(p *runtest.Process, id string) {
		p.Store("inbox", id)
		p.Ack()
	}
	withProgram(t, storeForLater, func(t *testing.T, f *fakeTest) {
		f.Program.Start = func(p *runtest.Process) {
			p.World.Clock.Every(5*time.Second, func(p *runtest.Process) {
				for _, id := range p.World.Rows("inbox") {
					p.Store("done", id)
				}
			})(p)
		}
		if h := f.expect(t, assert.Held, ""); !slices.Contains(h.State.Compared, "done") {
			t.Errorf("the test has compared only %q", h.State.Compared)
		}
	})
}

func TestARestartThatStillComputesGetsMoreTime(t *testing.T) {
	for _, c := range []struct {
		computes bool
		takes    time.Duration
		want     assert.Outcome
	}{{true, 100 * time.Second, assert.Held}, {false, 100 * time.Second, assert.Violated}, {true, time.Hour, assert.Violated}} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			withProgram(t, runtest.StoreThenAck, func(t *testing.T, f *fakeTest) {
				f.Program.Start = func(p *runtest.Process) {
					recovers := false
					p.World.Locked(func() { recovers = len(p.World.Queue) > 0 && p.World.Queue[0].Redelivered != "" })
					if recovers {
						p.Computes.Store(c.computes)
						p.Sleep(c.takes)
						p.Computes.Store(false)
					}
				}
				f.expect(t, c.want, "not-consuming", "before the ack")
			})
		})
	}
}

func TestALockThatACrashLeavesIsOutlastedOnlyForAWhile(t *testing.T) {
	for lease, want := range map[time.Duration]assert.Outcome{time.Minute: assert.Held, time.Hour: assert.Violated} {
		waitsForLock := func(p *runtest.Process, id string) {
			if p.InHand.Redelivered == "" || p.Sleep(lease) {
				runtest.StoreThenAck(p, id)
			}
		}
		t.Run(lease.String(), func(t *testing.T) {
			withProgram(t, waitsForLock, func(t *testing.T, f *fakeTest) { f.expect(t, want, "hangs", inTheGap) })
		})
	}
}

func TestAProgramThatCannotWorkAgainIsStuck(t *testing.T) {
	for fault, handle := range map[string]func(*runtest.Process, string){
		"before the ack": func(p *runtest.Process, id string) {
			if p.Has("done", id) {
				p.Kill()
			}
			runtest.StoreThenAck(p, id)
		},
		"before write cursor": func(p *runtest.Process, id string) { // dies of a torn cursor when it next needs it
			if len(p.World.Rows("truncated")) > len(p.World.Rows("cursor")) {
				p.Kill()
			}
			runtest.StoreThenAck(p, id)
			p.Insert("truncated", id)
			p.Insert("cursor", id)
		},
	} {
		t.Run(fault, func(t *testing.T) {
			withProgram(t, handle, func(t *testing.T, f *fakeTest) { f.expect(t, assert.Violated, "crash-loop", fault) })
		})
	}
}

func TestAnIgnoredSIGTERMIsNoted(t *testing.T) {
	withProgram(t, runtest.StoreThenAck, func(t *testing.T, f *fakeTest) {
		f.Program.Start = func(p *runtest.Process) { p.World.Locked(func() { p.IgnoresSignals = true }) }
		if h := f.expect(t, assert.Held, "", "on delivery"); !h.Profile.Process.Stubborn {
			t.Errorf("the profile is %+v", h.Profile.Process)
		}
	})
}

func TestAFirstMessageThatKeepsComingBackEndsTheTestEarly(t *testing.T) {
	givesBack := func(p *runtest.Process, _ string) { p.Sleep(100 * time.Millisecond) } // it stays in hand, and so comes again
	withProgram(t, givesBack, func(t *testing.T, f *fakeTest) {
		stall := f.expect(t, assert.Inconclusive, "").Trials[0].Stall
		if stall == nil || stall.Circling == nil || stall.Waited > timing.DefaultPatience/2 {
			t.Errorf("the baseline run has the stall %+v", stall)
		}
	})
}

func TestAProbeCountsOnTopOfTheComparison(t *testing.T) {
	alsoMails := func(p *runtest.Process, id string) {
		p.Insert("mails", id)
		runtest.StoreThenAck(p, id)
	}
	withProgram(t, alsoMails, func(t *testing.T, f *fakeTest) {
		f.Scenario.Test.Ignore, f.Scenario.Test.MoreProbes = []string{"mails"}, []string{"exec:done", "exec:mails"}
		if got := verdict.Findings(f.expect(t, assert.Violated, "redone", "before the ack"))[1]; got.Probe != "exec:mails" {
			t.Errorf("the finding names the probe %q", got.Probe)
		}
	})
}

func TestAnEmptyProbeIsNamed(t *testing.T) {
	withProgram(t, runtest.StoreThenAck, func(t *testing.T, f *fakeTest) {
		f.Scenario.Test.MoreProbes = []string{"exec:nonesuch"}
		const want = `the probe "exec:nonesuch" shows none of the messages`
		if findings := verdict.Findings(f.expect(t, assert.Inconclusive, "")); len(findings) != 1 || findings[0].Reason != want {
			t.Errorf("the findings are %+v, want only %q", findings, want)
		}
	})
}

// synctest fails the test if a goroutine is left.
func TestAnInterruptionEndsEverythingAndNeverPasses(t *testing.T) {
	for delay := time.Millisecond; delay < 4*time.Second; delay += 397 * time.Millisecond {
		t.Run(delay.String(), func(t *testing.T) {
			withProgram(t, runtest.MarkThenWork, func(t *testing.T, f *fakeTest) {
				ctx, cancel := context.WithTimeout(t.Context(), delay)
				defer cancel()
				if result, _ := f.Run(ctx); result != nil && verdict.Of(verdict.Findings(result.History)) == assert.Held {
					t.Errorf("the test has passed, with the course %+v", result.History.Course)
				}
			})
		})
	}
}

func TestEarlierFailuresChangeOnlyTheOrder(t *testing.T) {
	withProgram(t, runtest.StoreThenAck, func(t *testing.T, f *fakeTest) {
		usual, failed := tried(f.again().history(t)), []string{"before the ack", "six messages, at a write after its ack", "on delivery"}
		f.Failed = append([]string{"before write gone: order-#", "sent twice"}, failed...)
		if got := tried(f.expect(t, assert.Held, "")); !slices.Equal(got[:3], failed) || !slices.Equal(sorted(got), sorted(usual)) {
			t.Errorf("the faults are %q, want %q and then the rest of %q", got, failed, usual)
		}
	})
}

func TestOnlyAddsTheCrashThatAFaultFollows(t *testing.T) {
	recoversOnce := func(p *runtest.Process, id string) {
		if !p.Has("begun", id) {
			p.Insert("begun", id)
			p.Insert("done", id)
		} else if !p.Has("done", id) && !p.Has("mended", id) {
			p.Insert("mended", id)
			p.Insert("journal", id)
			p.Insert("done", id)
		}
		p.Ack()
	}
	withProgram(t, recoversOnce, func(t *testing.T, f *fakeTest) {
		f.Scenario.Test.Ignore = []string{"mended", "journal"}
		for _, name := range []string{inTheGap + ", then before write journal: order-#", "two recover from a kill " + inTheGap} {
			f.Setup.Choice = history.Choice{Only: []string{" " + strings.ToUpper(name)}}
			if got, want := tried(f.again().history(t)), []string{inTheGap, name}; !slices.Equal(got, want) {
				t.Errorf("the faults are %q, want %q", got, want)
			}
		}
	})
}

func TestThePartsTogetherTryEveryFault(t *testing.T) {
	withProgram(t, runtest.StoreThenAck, func(t *testing.T, f *fakeTest) {
		want, got := sorted(tried(f.again().history(t))), []string{}
		for i := range 3 {
			f.Setup.Choice.Part = history.Part{Index: i + 1, Count: 3}
			got = append(got, tried(f.again().history(t))...)
		}
		if !slices.Equal(slices.Compact(sorted(got)), want) || len(got) > len(want)+2 { // each part has the opening fault
			t.Errorf("the parts have tried %q, want %q", got, want)
		}
	})
}

func TestAChangelogIsNotAwaited(t *testing.T) {
	withProgram(t, runtest.StoreThenAck, func(t *testing.T, f *fakeTest) {
		f.Program.Start = func(p *runtest.Process) {
			for i, row := range p.World.Rows("done") {
				at := wire.Position{Partition: wire.Partition{Topic: "changelog"}, Offset: int64(i)}
				_ = p.Options.Watcher.Delivered(p.Ctx, &wire.Delivery{Body: []byte(row), From: at.Topic, At: at, Groupless: true})
			}
		}
		if c := f.expect(t, assert.Held, "", "before the ack").Course; c.Ended.Sub(c.Started) > time.Minute {
			t.Errorf("the test took %s", c.Ended.Sub(c.Started))
		}
	})
}
