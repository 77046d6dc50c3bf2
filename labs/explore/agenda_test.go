package explore

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/runtest"
)

const (
	opening = "six messages, before the first ack"
	inGap   = "before write done: order-#"
)

// withReason names the faults that were not tried for a reason, or for "" those that were tried.
func (r *judged) withReason(reason string) (faults []string) {
	for _, t := range r.History.Trials[1:] {
		if t.NotTried == reason {
			faults = append(faults, t.Fault.Name)
		}
	}
	return faults
}

func sorted(names []string) []string { return slices.Sorted(slices.Values(names)) }

func TestEarlierFailuresChangeOnlyTheOrder(t *testing.T) {
	inWorld(t, &runtest.World{Handle: runtest.StoreThenAck}, func(t *testing.T, e *Engine) {
		usual := runEngine(t, e).withReason("")
		failed := []string{"before the ack", "six messages, at a write after its ack", "on delivery"}
		e.Failed = append([]string{"before write gone: order-#", "sent twice"}, failed...)
		r := runEngine(t, e).expect(t, safe)
		if got := r.withReason(""); !slices.Equal(got[:3], failed) || !slices.Equal(sorted(got), sorted(usual)) {
			t.Errorf("the faults are %q, want %q and then the rest of %q", got, failed, usual)
		}
		if untried := r.History.Course.Untried; untried != nil {
			t.Errorf("%q counts as untried", untried)
		}
	})
}

func recoversOnce(p *runtest.Process, id string) {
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

func TestOnlyAddsTheCrashThatAFaultFollows(t *testing.T) {
	inWorld(t, &runtest.World{Handle: recoversOnce}, func(t *testing.T, e *Engine) {
		for _, name := range []string{inGap + ", then before write journal: order-#", "two recover from a kill " + inGap} {
			e.Setup.Choice = history.Choice{Only: []string{" " + strings.ToUpper(name)}}
			if got, want := runEngine(t, e).withReason(""), []string{inGap, name}; !slices.Equal(got, want) {
				t.Errorf("the faults are %q, want %q", got, want)
			}
		}
	})
}

func TestFailedSecondKillFollowsItsCrash(t *testing.T) {
	inWorld(t, &runtest.World{Handle: recoversOnce}, func(t *testing.T, e *Engine) {
		e.Failed, e.Setup.Choice.FailFast = runEngine(t, e).expect(t, notSafe).failed(), true
		want := []string{inGap, inGap + ", then before write journal: order-#"}
		if got := runEngine(t, e).expect(t, notSafe).withReason(""); !slices.Equal(got, want) {
			t.Errorf("the faults are %q, want %q", got, want)
		}
	})
}

func TestFailFastEndsAtTheFirstFailure(t *testing.T) {
	inWorld(t, &runtest.World{Handle: runtest.MarkThenWork}, func(t *testing.T, e *Engine) {
		e.Setup.Choice.FailFast = true
		r := runEngine(t, e).expect(t, notSafe)
		if got, want := r.withReason(""), []string{opening, "connection cut", inGap}; !slices.Equal(got, want) {
			t.Errorf("the faults are %q, want %q", got, want)
		}
		if starts := r.History.Course.Starts; starts > 6 || r.withReason(history.LeftOutByFailFast) == nil {
			t.Errorf("%d starts, and %q left out", starts, r.withReason(history.LeftOutByFailFast))
		}
	})
}

func TestFailFastGoesOnIfAMessageWasOnlyLate(t *testing.T) {
	w := &runtest.World{}
	w.Handle = func(p *runtest.Process, id string) { // leaves a redelivery to the next start
		if p.InHand.Redelivered == "" {
			p.Store("done", id)
		} else {
			p.Store("later", id)
		}
		p.Ack()
	}
	w.Start = func(p *runtest.Process) {
		for _, id := range w.Rows("later") {
			p.Store("done", id)
		}
	}
	inWorld(t, w, func(t *testing.T, e *Engine) {
		looks := 0
		e.Setup.Choice.FailFast, e.Progress = true, func(p Progress) {
			if p.Phase == LastLook {
				looks++
			}
		}
		if left := runEngine(t, e).expect(t, safe).withReason(history.LeftOutByFailFast); left != nil || looks < 2 {
			t.Errorf("%d looks have left out %q, want several looks and all faults", looks, left)
		}
	})
}

func TestBudgetEndsInTime(t *testing.T) {
	for name, c := range map[string]struct {
		handle          func(*runtest.Process, string)
		budget          time.Duration
		verdict         assert.Outcome
		shortened, over bool
	}{
		"spent before the start": {runtest.StoreThenAck, time.Second, assert.Inconclusive, false, true},
		"in the baseline run":    {runtest.StoreThenAck, 15 * time.Second, assert.Inconclusive, false, true},
		"in the last look":       {runtest.MarkThenWork, 40 * time.Second, assert.Inconclusive, true, true},
		"in a long fault":        {lockFor(time.Hour), 100 * time.Second, assert.Inconclusive, false, true},
		"some faults":            {runtest.StoreThenAck, 100 * time.Second, safe, true, false},
		"a failure":              {runtest.MarkThenWork, 100 * time.Second, notSafe, true, false},
		"all faults":             {runtest.StoreThenAck, time.Hour, safe, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			slowStart := func(p *runtest.Process) { p.Sleep(10 * time.Second) }
			inWorld(t, &runtest.World{Handle: c.handle, Start: slowStart}, func(t *testing.T, e *Engine) {
				began := time.Now()
				e.Setup.Choice.Budget, e.Elapsed = c.budget, time.Second
				course := runEngine(t, e).expect(t, c.verdict).History.Course
				if took := time.Since(began) + e.Elapsed; took > c.budget || course.Shortened != c.shortened || course.OverBudget != c.over {
					t.Errorf("the test took %s, with the course %+v", took, course)
				}
				if s := course.Spent; s.Starts+s.Work+s.Waits+s.Looks < course.Ended.Sub(course.Started) {
					t.Errorf("%+v does not account for the whole test", s)
				}
			})
		})
	}
}

func TestPartsShareOnlyTheOpening(t *testing.T) {
	inWorld(t, &runtest.World{Handle: runtest.StoreThenAck}, func(t *testing.T, e *Engine) {
		want := append(runEngine(t, e).withReason(""), opening, opening)
		var got []string
		for i := range 3 {
			e.Setup.Choice.Part, e.Failed = history.Part{Index: i + 1, Count: 3}, want[i:i+4]
			got = append(got, runEngine(t, e).expect(t, safe).withReason("")...)
		}
		if !slices.Equal(sorted(got), sorted(want)) {
			t.Errorf("the parts have tried %q, want %q", got, want)
		}
	})
}

func TestProgressCountsTheFaultsThatRun(t *testing.T) {
	inWorld(t, &runtest.World{Handle: runtest.StoreThenAck}, func(t *testing.T, e *Engine) {
		var got [][2]int
		e.Setup.Choice.Only, e.Progress = []string{"SIGTERM", "on delivery"}, func(p Progress) {
			if p.Phase == Injecting {
				got = append(got, [2]int{p.Number, p.Planned})
			}
		}
		if runEngine(t, e); !slices.Equal(got, [][2]int{{1, 3}, {2, 3}, {3, 3}}) {
			t.Errorf("the progress is %v, want 1/3 to 3/3", got)
		}
	})
}

func TestEarlyStallHidesNoCrash(t *testing.T) {
	var hanging atomic.Pointer[runtest.Process]
	w := &runtest.World{}
	w.Start = func(p *runtest.Process) {
		w.Locked(func() {
			if slices.ContainsFunc(w.Running, func(o *runtest.Process) bool { return o != p && o.Ctx.Err() == nil }) {
				hanging.Store(p)
			}
		})
	}
	w.Handle = func(p *runtest.Process, id string) {
		if hanging.Load() == p {
			<-p.Ctx.Done()
		}
		p.Insert("done", id)
		p.Ack()
	}
	inWorld(t, w, func(t *testing.T, e *Engine) {
		want := []string{"another instance, during steady traffic", "before the ack"}
		e.Setup.Choice = history.Choice{Strict: []fault.Hazard{fault.Instances}, Only: append([]string{"on delivery"}, want...)}
		if r := runEngine(t, e); !slices.Equal(r.failed(), want) || r.History.Trials[1].Stall == nil {
			t.Errorf("the failed faults are %q, want %q with a stall", r.failed(), want)
		}
	})
}
