package experiment

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/judge"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run/runtest"
	"github.com/mqlab/mqlab/servicetest/timing"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// These tests run whole tests of a fake program in fake time.

// fakeSandbox needs no snapshot, because each run of a runtest.Private begins anew.
type fakeSandbox struct{ runtest.Private }

func (*fakeSandbox) Save(context.Context) (Snapshot, error) { return io.NopCloser(nil), nil }

func (s *fakeSandbox) Clone(context.Context, Snapshot, time.Duration) (Sandbox, error) {
	return &fakeSandbox{runtest.Private{Program: s.Program, Scenario: s.Scenario, Setup: s.Setup}}, nil
}

func (*fakeSandbox) Restore(context.Context, Snapshot, time.Duration) error { return nil }
func (*fakeSandbox) Close() error                                           { return nil }
func (*fakeSandbox) FillCaches()                                            {}
func (*fakeSandbox) GiveUpCaches(string) bool                               { return false }
func (*fakeSandbox) KeepCaches(context.Context, bool) error                 { return nil }
func (*fakeSandbox) MovePorts(bool)                                         {}
func (*fakeSandbox) HasFixedPorts() bool                                    { return false }
func (*fakeSandbox) Refusals() []history.Gap                                { return nil }
func (*fakeSandbox) Say(string, string)                                     {}

type noFilter struct{}

func (noFilter) Text(text string) string      { return text }
func (noFilter) Value(_, value string) string { return value }

// fakeTest is a test, and the sandbox in which it is about to run.
type fakeTest struct {
	Test
	*fakeSandbox
}

// withProgram calls a test that tries crashes in two worlds.
func withProgram(t *testing.T, handle func(*runtest.Process, string), test func(*testing.T, *fakeTest)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		box := &fakeSandbox{runtest.Private{
			Program:  &runtest.World{Handle: handle},
			Scenario: &scenario.Scenario{Message: "order-{n}", Test: &scenario.Test{Probe: string(scenario.ProbeState)}},
		}}
		box.Setup.Choice = history.Choice{Parallel: 2, Skip: []fault.Hazard{
			fault.Errors, fault.Instances, fault.Slow, fault.Resend, fault.Malformed, fault.Poison, fault.Hang, fault.Effects, fault.Broker,
		}}
		test(t, newFakeTest(box))
	})
}

func newFakeTest(box *fakeSandbox) *fakeTest {
	return &fakeTest{fakeSandbox: box, Test: Test{
		Sandbox: box, Scenario: box.Scenario, First: 500000001,
		Filter:   func() judge.Filter { return noFilter{} },
		Withhold: func(string) func() { return nil }, Progress: func(progress.Progress) {},
	}}
}

func (f *fakeTest) history(t *testing.T) *history.History {
	t.Helper()
	result, err := f.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return result.History
}

// failures returns the cause of each fault that has failed, by its name.
func failures(h *history.History) map[string]string {
	causes := map[string]string{}
	for _, f := range verdict.Findings(h) {
		if f.Fails() {
			causes[f.Fault] = f.Cause
		}
	}
	return causes
}

func leftOut(h *history.History, why string) bool {
	return slices.ContainsFunc(h.Trials, func(t history.Trial) bool { return t.NotTried == why })
}

const inTheGap = "before write done: order-#"

func TestARightProgramPassesEveryExperiment(t *testing.T) {
	withProgram(t, runtest.StoreThenAck, func(t *testing.T, f *fakeTest) {
		h := f.history(t)
		if outcome := verdict.Of(verdict.Findings(h)); outcome != assert.Held || len(h.Struck()) < 10 {
			t.Errorf("the outcome of %d faults is %v: %v", len(h.Struck()), outcome, failures(h))
		}
	})
}

// The footprint cannot read the fake stores, so it takes every acknowledged message for done.
func TestTheComparisonFindsLostAndRepeatedWork(t *testing.T) {
	for cause, c := range map[string]struct {
		handle func(*runtest.Process, string)
		fault  string
	}{
		"skipped": {runtest.MarkThenWork, inTheGap},
		"redone":  {runtest.InsertThenAck, "before the ack"},
	} {
		t.Run(cause, func(t *testing.T) {
			withProgram(t, c.handle, func(t *testing.T, f *fakeTest) {
				if got := failures(f.history(t)); got[c.fault] != cause {
					t.Errorf("the failures are %v", got)
				}
			})
		})
	}
}

func TestAMessageThatWasSetAsideIsNotLost(t *testing.T) {
	parksWhatComesAgain := func(p *runtest.Process, id string) {
		if p.InHand.Redelivered != "" && !p.Has("done", id) {
			p.Store("parked", id)
			p.Ack()
			return
		}
		runtest.StoreThenAck(p, id)
	}
	withProgram(t, parksWhatComesAgain, func(t *testing.T, f *fakeTest) {
		f.Setup.Choice.Only = []string{inTheGap}
		h := f.history(t)
		parked := slices.ContainsFunc(h.Messages, func(m history.Message) bool { return m.Place.Name == "parked" })
		if outcome := verdict.Findings(h)[1].Outcome; !parked || outcome == evidence.Lost {
			t.Errorf("the outcome is %s, and the messages are %+v", outcome, h.Messages)
		}
	})
}

func TestAFailureThatDoesNotReturnIsSporadic(t *testing.T) {
	var dropped atomic.Bool
	dropsOnce := func(p *runtest.Process, id string) {
		if p.InHand.Redelivered == "" || dropped.Swap(true) {
			p.Store("done", id)
		}
		p.Ack()
	}
	withProgram(t, dropsOnce, func(t *testing.T, f *fakeTest) {
		f.Setup.Choice.Only = []string{inTheGap}
		if trial := f.history(t).Trials[1]; !trial.Comparison.Sporadic {
			t.Errorf("the fault %q has the experiment %+v", trial.Fault.Name, trial.Comparison)
		}
	})
}

func TestFailFastEndsTheTestOnlyAfterAFailureThatCounts(t *testing.T) {
	for name, allowed := range map[string][]string{"counts": nil, "allowed": {"duplicated"}} {
		t.Run(name, func(t *testing.T) {
			withProgram(t, runtest.InsertThenAck, func(t *testing.T, f *fakeTest) {
				f.Setup.Choice.FailFast, f.Setup.Choice.Allow = true, allowed
				if ended := leftOut(f.history(t), history.LeftOutByFailFast); ended != (allowed == nil) {
					t.Errorf("the test has ended early: %t", ended)
				}
			})
		})
	}
}

func TestADefectIsReportedBeforeTheTestEnds(t *testing.T) {
	withProgram(t, runtest.MarkThenWork, func(t *testing.T, f *fakeTest) {
		var first atomic.Pointer[history.History]
		f.Progress = func(p progress.Progress) {
			if p.Phase == progress.Confirmed {
				first.CompareAndSwap(nil, p.SoFar)
			}
		}
		whole := f.history(t)
		if soFar := first.Load(); soFar == nil || failures(soFar)[inTheGap] != "skipped" || len(soFar.Trials) >= len(whole.Trials) {
			t.Errorf("the first report of %d trials is %+v", len(whole.Trials), soFar)
		}
	})
}

func TestAnInterruptionKeepsAFailureThatWasSeenOnce(t *testing.T) {
	withProgram(t, runtest.MarkThenWork, func(t *testing.T, f *fakeTest) {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		f.Setup.Choice.Only = []string{inTheGap}
		f.Progress = func(p progress.Progress) {
			if p.Phase == progress.Suspected {
				interrupt()
			}
		}
		result, _ := f.Run(ctx)
		if found := verdict.Findings(result.History)[1]; found.Outcome != evidence.Lost || !found.Provisional {
			t.Errorf("the finding is %+v", found)
		}
	})
}

func TestTheBudgetCutsTheFaultsOff(t *testing.T) {
	const budget = 5 * time.Minute
	slowAfterACrash := func(p *runtest.Process, id string) {
		if p.InHand.Redelivered != "" {
			p.Computes.Store(true)
			p.Sleep(budget / 3)
			p.Computes.Store(false)
		}
		runtest.StoreThenAck(p, id)
	}
	withProgram(t, slowAfterACrash, func(t *testing.T, f *fakeTest) {
		f.Scenario.Timeout, f.Budget = source.Duration(budget), NewBudget(timing.System{}, budget, 0)
		began := time.Now()
		h := f.history(t)
		if took := time.Since(began); took > budget || !h.Course.Shortened || len(failures(h)) > 0 {
			t.Errorf("after %s, the test is shortened: %t, with the failures %v", took, h.Course.Shortened, failures(h))
		}
	})
}

func TestADryRunOnlyForeseesTheFaults(t *testing.T) {
	withProgram(t, runtest.StoreThenAck, func(t *testing.T, f *fakeTest) {
		f.Setup.Choice.Dry = true
		if h := f.history(t); len(h.Trials) != 1 || h.Course.Forecast == nil {
			t.Errorf("there are %d trials, and the forecast is %v", len(h.Trials), h.Course.Forecast)
		}
	})
}

func TestAProgramWithoutWorkIsAnObstacle(t *testing.T) {
	withProgram(t, func(p *runtest.Process, _ string) { p.Ack() }, func(t *testing.T, f *fakeTest) {
		if h := f.history(t); !strings.Contains(h.Course.Obstacle, "changes nothing") || len(h.Struck()) > 0 {
			t.Errorf("after %d faults, the obstacle is %q", len(h.Struck()), h.Course.Obstacle)
		}
	})
}

func TestAnArchiveGivesTheSameFindings(t *testing.T) {
	withProgram(t, runtest.MarkThenWork, func(t *testing.T, f *fakeTest) {
		f.Archive = judge.NewArchive()
		h := f.history(t)
		var saved judge.Archive
		text, err := json.Marshal(f.Archive)
		if err := errors.Join(err, json.Unmarshal(text, &saved)); err != nil {
			t.Fatal(err)
		}
		again, err := saved.JudgeAgain(h)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := verdict.Findings(again), verdict.Findings(h); !reflect.DeepEqual(got, want) {
			t.Errorf("the findings are\n%+v, want\n%+v", got, want)
		}
		clear(saved.References)
		if _, err := saved.JudgeAgain(h); err == nil || !strings.Contains(err.Error(), "record this test again") {
			t.Errorf("without the references, the error is %v", err)
		}
	})
}

// sumUp stores each order, and then replaces their count. It skips both for an order that it knows.
func sumUp(p *runtest.Process, id string) {
	if !p.Has("done", id) {
		p.Insert("done", id)
		p.Replace("count", fmt.Sprint(len(p.World.Rows("done"))))
	}
	p.Ack()
}

func TestALaterMessageHidesNoDamage(t *testing.T) {
	withProgram(t, sumUp, func(t *testing.T, f *fakeTest) {
		f.Setup.Choice.Only = []string{"before write count"}
		if got := failures(f.history(t)); len(got) == 0 {
			t.Error("no fault has failed")
		}
	})
}

func TestAnImpossibleOrderExplainsNoDamage(t *testing.T) {
	notesLatest := func(p *runtest.Process, id string) {
		if !p.Has("done", id) {
			p.Insert("done", id)
			p.Replace("latest", id)
		}
		p.Ack()
	}
	withProgram(t, notesLatest, func(t *testing.T, f *fakeTest) {
		f.Setup.Choice.Only = []string{"before write latest"}
		if got := failures(f.history(t)); len(got) == 0 {
			t.Error("no fault has failed")
		}
	})
}

// counting returns a handler that stores each order, and then replaces their count. Only that write may be given up.
func counting(givesUp bool) func(*runtest.Process, string) {
	return func(p *runtest.Process, id string) {
		for !p.Has("done", id) && p.Sleep(time.Millisecond) {
			p.Insert("done", id)
		}
		count := fmt.Sprint(len(p.World.Rows("done")))
		p.Replace("count", count)
		for !givesUp && !p.Has("count", count) && p.Sleep(time.Millisecond) {
			p.Replace("count", count)
		}
		p.Ack()
	}
}

func TestTheMessageAfterAnErrorHidesNoDamage(t *testing.T) {
	const failedCount = "error at write count: #"
	for name, c := range map[string]struct {
		givesUp bool
		only    []string
		want    evidence.Outcome
	}{
		"gives up":            {true, []string{failedCount}, evidence.Lost},
		"gives up in a chain": {true, nil, evidence.Lost},
		"tries again":         {false, nil, evidence.Once},
	} {
		t.Run(name, func(t *testing.T) {
			withProgram(t, counting(c.givesUp), func(t *testing.T, f *fakeTest) {
				choice := &f.Setup.Choice
				choice.Only, choice.Skip = c.only, slices.DeleteFunc(choice.Skip, func(h fault.Hazard) bool { return h == fault.Errors })
				if got := outcomes(f.history(t))[failedCount]; got != c.want {
					t.Errorf("the outcome is %q", got)
				}
			})
		})
	}
}

func TestDamageThatATimerRepairsIsNoDefect(t *testing.T) {
	withProgram(t, sumUp, func(t *testing.T, f *fakeTest) {
		f.Program.Start = func(p *runtest.Process) {
			p.InBackground(time.Second, func() {
				if count := fmt.Sprint(len(p.World.Rows("done"))); count != "0" && !p.Has("count", count) {
					p.Replace("count", count)
				}
			})
		}
		f.Setup.Choice.Only, f.Scenario.Settle = []string{"before write count"}, source.Duration(2*time.Second)
		if h := f.history(t); len(failures(h)) > 0 || len(h.Struck()) == 0 {
			t.Errorf("the failures of %d faults are %v", len(h.Struck()), failures(h))
		}
	})
}

// announcing returns a handler that publishes in a transaction before its ack, and leaves the rest to conclude.
func announcing(conclude func(*runtest.Process)) func(*runtest.Process, string) {
	return func(p *runtest.Process, id string) {
		p.Store("done", id)
		wire.Staged(p.Options.Watcher, p, []wire.Publication{{To: "events", Body: []byte(id)}})
		conclude(p)
		p.Ack()
	}
}

func TestAPublishThatIsNeverCommittedIsLost(t *testing.T) {
	for name, c := range map[string]struct {
		conclude func(*runtest.Process)
		cause    string
	}{
		"left open": {func(*runtest.Process) {}, "never-committed"},
		"concluded": {func(p *runtest.Process) { wire.Concluded(p.Options.Watcher, p) }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			withProgram(t, announcing(c.conclude), func(t *testing.T, f *fakeTest) {
				h := f.history(t)
				if got := failures(h); got["baseline run"] != c.cause || h.State.Gaps != nil {
					t.Errorf("the failures are %v, and the gaps %v", got, h.State.Gaps)
				}
			})
		})
	}
}

func TestALaterMessageCannotStandForTheFirst(t *testing.T) {
	for name, work := range map[string]func(*runtest.Process){
		"creates a row": func(p *runtest.Process) {
			if !p.Has("wallets", "ada") {
				p.Insert("wallets", "ada")
			}
		},
		"sets a flag": func(p *runtest.Process) { p.Replace("plan", "paid") },
	} {
		t.Run(name, func(t *testing.T) {
			handle := func(p *runtest.Process, id string) {
				if !p.Has("done", id) {
					p.Insert("done", id)
					work(p)
				}
				p.Ack()
			}
			withProgram(t, handle, func(t *testing.T, f *fakeTest) {
				got := slices.Collect(maps.Keys(failures(f.history(t))))
				if !slices.ContainsFunc(got, func(name string) bool { return strings.HasPrefix(name, "first message, before") }) {
					t.Errorf("the failures are %q", got)
				}
			})
		})
	}
}

// The fault for the first message runs only after the one for a later message, and then passes those that still wait.
func TestFailFastEndsAtAFaultThatHasPassedOthers(t *testing.T) {
	setsFlag := func(p *runtest.Process, id string) {
		if !p.Has("done", id) {
			p.Store("done", id)
			p.Replace("plan", "paid")
		}
		p.Ack()
	}
	withProgram(t, setsFlag, func(t *testing.T, f *fakeTest) {
		f.Setup.Choice.FailFast, f.Setup.Choice.Parallel = true, 1
		f.Budget = NewBudget(timing.System{}, time.Hour, 0) // ends the timers, so that a deadlock shows
		if got := failures(f.history(t)); got["first message, before write plan: paid"] == "" {
			t.Errorf("the failures are %v", got)
		}
	})
}

// A race may spare the first references, and strike in those of a fault. The program stands for it by dropping the fifth
// message, unless something has happened before in that run.
func TestAReferenceThatHasLostWorkIsNoNorm(t *testing.T) {
	const crash, fifth = "six messages, before the first ack", "500000005"
	var faultsBegun atomic.Bool
	var starts sync.Map
	dropsTheFifth := func(p *runtest.Process, id string) {
		count, _ := starts.Load(p.World)
		if !faultsBegun.Load() || !strings.HasSuffix(id, fifth) || count.(*atomic.Int32).Load() > 1 {
			p.Store("done", id)
		}
		p.Ack()
	}
	withProgram(t, dropsTheFifth, func(t *testing.T, f *fakeTest) {
		f.Setup.Choice.Only = []string{crash}
		f.Program.Start = func(p *runtest.Process) {
			count, _ := starts.LoadOrStore(p.World, new(atomic.Int32))
			count.(*atomic.Int32).Add(1)
		}
		f.Progress = func(p progress.Progress) { faultsBegun.CompareAndSwap(false, p.Phase == progress.Injecting) }
		h := f.history(t)
		if baseline := verdict.Findings(h)[0]; baseline.Outcome != evidence.Lost || len(failures(h)) != 1 {
			t.Errorf("the baseline run is %s, and the failures are %v", baseline.Outcome, failures(h))
		}
	})
}
