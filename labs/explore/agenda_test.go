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
	inWorld(t, &world{handle: storeThenAck}, func(t *testing.T, e *Engine) {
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

func recoversOnce(p *fakeProcess, id string) {
	if !p.has("begun", id) {
		p.insert("begun", id)
		p.insert("done", id)
	} else if !p.has("done", id) && !p.has("mended", id) {
		p.insert("mended", id)
		p.insert("journal", id)
		p.insert("done", id)
	}
	p.ack()
}

func TestOnlyAddsTheCrashThatAFaultFollows(t *testing.T) {
	inWorld(t, &world{handle: recoversOnce}, func(t *testing.T, e *Engine) {
		for _, name := range []string{inGap + ", then before write journal: order-#", "two recover from a kill " + inGap} {
			e.Setup.Choice = history.Choice{Only: []string{" " + strings.ToUpper(name)}}
			if got, want := runEngine(t, e).withReason(""), []string{inGap, name}; !slices.Equal(got, want) {
				t.Errorf("the faults are %q, want %q", got, want)
			}
		}
	})
}

func TestFailedSecondKillFollowsItsCrash(t *testing.T) {
	inWorld(t, &world{handle: recoversOnce}, func(t *testing.T, e *Engine) {
		e.Failed, e.Setup.Choice.FailFast = runEngine(t, e).expect(t, notSafe).failed(), true
		want := []string{inGap, inGap + ", then before write journal: order-#"}
		if got := runEngine(t, e).expect(t, notSafe).withReason(""); !slices.Equal(got, want) {
			t.Errorf("the faults are %q, want %q", got, want)
		}
	})
}

func TestFailFastEndsAtTheFirstFailure(t *testing.T) {
	inWorld(t, &world{handle: markThenWork}, func(t *testing.T, e *Engine) {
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
	w := &world{}
	w.handle = func(p *fakeProcess, id string) { // leaves a redelivery to the next start
		if p.inHand.Redelivered == "" {
			p.store("done", id)
		} else {
			p.store("later", id)
		}
		p.ack()
	}
	w.start = func(p *fakeProcess) {
		for _, id := range w.rows("later") {
			p.store("done", id)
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
		handle          func(*fakeProcess, string)
		budget          time.Duration
		verdict         assert.Outcome
		shortened, over bool
	}{
		"spent before the start": {storeThenAck, time.Second, assert.Inconclusive, false, true},
		"in the baseline run":    {storeThenAck, 15 * time.Second, assert.Inconclusive, false, true},
		"in the last look":       {markThenWork, 40 * time.Second, assert.Inconclusive, true, true},
		"in a long fault":        {lockFor(time.Hour), 100 * time.Second, assert.Inconclusive, false, true},
		"some faults":            {storeThenAck, 100 * time.Second, safe, true, false},
		"a failure":              {markThenWork, 100 * time.Second, notSafe, true, false},
		"all faults":             {storeThenAck, time.Hour, safe, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			slowStart := func(p *fakeProcess) { p.sleep(10 * time.Second) }
			inWorld(t, &world{handle: c.handle, start: slowStart}, func(t *testing.T, e *Engine) {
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
	inWorld(t, &world{handle: storeThenAck}, func(t *testing.T, e *Engine) {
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
	inWorld(t, &world{handle: storeThenAck}, func(t *testing.T, e *Engine) {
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
	var hanging atomic.Pointer[fakeProcess]
	w := &world{}
	w.start = func(p *fakeProcess) {
		w.locked(func() {
			if slices.ContainsFunc(w.running, func(o *fakeProcess) bool { return o != p && o.ctx.Err() == nil }) {
				hanging.Store(p)
			}
		})
	}
	w.handle = func(p *fakeProcess, id string) {
		if hanging.Load() == p {
			<-p.ctx.Done()
		}
		p.insert("done", id)
		p.ack()
	}
	inWorld(t, w, func(t *testing.T, e *Engine) {
		want := []string{"another instance, during steady traffic", "before the ack"}
		e.Setup.Choice = history.Choice{Strict: []fault.Hazard{fault.Instances}, Only: append([]string{"on delivery"}, want...)}
		if r := runEngine(t, e); !slices.Equal(r.failed(), want) || r.History.Trials[1].Stall == nil {
			t.Errorf("the failed faults are %q, want %q with a stall", r.failed(), want)
		}
	})
}
