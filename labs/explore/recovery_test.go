package explore

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/runtest"
	"github.com/mqlab/mqlab/labs/source"
)

// The second kill aims at later and later polls, so that some fall into the slow probe at the end of a fault.
func TestLateSecondKillIsFollowedByARestart(t *testing.T) {
	w := &runtest.World{Handle: runtest.StoreThenAck}
	w.Start = func(p *runtest.Process) { p.InBackground(100*time.Millisecond, func() { p.Insert("polls", "poll") }) }
	inWorld(t, w, func(t *testing.T, e *Engine) {
		e.Setup = history.Setup{Replay: true}
		e.Read = func(ctx context.Context, p labs.Probe) ([]string, error) {
			time.Sleep(300 * time.Millisecond)
			return w.Read(ctx, p)
		}
		for n := range 12 {
			e.Scenario.Test.Faults = append(e.Scenario.Test.Faults, labs.Injection{
				Name: fmt.Sprint("poll ", n+1), Halt: labs.Strike{Moment: labs.Moment{Before: "ack"}}, Then: labs.Moment{Before: "write polls", Nth: n + 1},
			})
		}
		if trials := runEngine(t, e).expect(t, safe).History.Trials; trials[1].Again == "" {
			t.Error("the second kill has not struck")
		}
	})
}

// The program rewrites its cursor after the ack, and dies of a torn cursor when it next needs it.
func TestProgramThatCannotWorkAgainIsStuck(t *testing.T) {
	w := &runtest.World{}
	w.Handle = func(p *runtest.Process, id string) {
		if len(w.Rows("truncated")) > len(w.Rows("cursor")) {
			p.Kill()
		}
		runtest.StoreThenAck(p, id)
		p.Insert("truncated", id)
		p.Insert("cursor", id)
	}
	inWorld(t, w, func(t *testing.T, e *Engine) {
		e.Setup = history.Setup{Replay: true}
		e.Scenario.Test.Faults = []labs.Injection{{Halt: labs.Strike{Moment: labs.Moment{Before: "write cursor"}}}}
		if f := runEngine(t, e).expect(t, notSafe).findings[1]; f.Cause != crashLoop.word {
			t.Errorf("the finding is %+v", f)
		}
	})
}

func TestChangelogIsNotAwaited(t *testing.T) {
	w, restored := &runtest.World{Handle: runtest.StoreThenAck}, 0
	w.Start = func(p *runtest.Process) {
		for rows := w.Rows("done"); restored < len(rows); restored++ {
			at := wire.Position{Partition: wire.Partition{Topic: "changelog"}, Offset: int64(restored)}
			_ = p.Options.Watcher.Delivered(p.Ctx, &wire.Delivery{Body: []byte(rows[restored]), From: at.Topic, At: at, Groupless: true})
		}
	}
	inWorld(t, w, func(t *testing.T, e *Engine) {
		if c := runEngine(t, e).expect(t, safe).History.Course; c.Ended.Sub(c.Started) > 10*time.Second {
			t.Errorf("the test took %s", c.Ended.Sub(c.Started))
		}
	})
}

// A second copy makes the program do the work again from memory, a moment later or never. The hazard resend is
// a condition, and a later fault of the hazard instances stops the program.
func TestConditionMustFailAlone(t *testing.T) {
	for delay, want := range map[time.Duration]assert.Outcome{10 * time.Second: notSafe, time.Hour: safe} {
		t.Run(delay.String(), func(t *testing.T) {
			w := &runtest.World{}
			w.Handle = func(p *runtest.Process, id string) {
				if !p.Has("done", id) || p.InHand.Redelivered != "" {
					runtest.StoreThenAck(p, id)
					return
				}
				w.Locked(func() {
					w.Tables["done"] = slices.DeleteFunc(w.Tables["done"], func(row string) bool { return row == id })
				})
				p.Ack()
				p.InBackground(delay, func() { p.Store("done", id) })
			}
			inWorld(t, w, func(t *testing.T, e *Engine) {
				e.Setup.Choice = history.Choice{
					Strict: []fault.Hazard{fault.Instances}, Assume: []history.Assumption{"resend"}, Only: []string{"sent twice", "during steady traffic"},
				}
				e.Scenario.Settle = source.Duration(15 * time.Second)
				runEngine(t, e).expect(t, want)
			})
		})
	}
}

func TestInterruptedTestIsJudged(t *testing.T) {
	appends := func(p *runtest.Process, id string) {
		p.Insert("done", id)
		p.Ack()
	}
	for name, c := range map[string]struct {
		handle  func(*runtest.Process, string)
		verdict assert.Outcome
		want    string
	}{
		"right":     {runtest.StoreThenAck, assert.Inconclusive, "once (provisional)"},
		"missing":   {runtest.MarkThenWork, assert.Inconclusive, "missing so far"},
		"duplicate": {appends, notSafe, "handled 2 times (provisional)"},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, &runtest.World{Handle: c.handle}, func(t *testing.T, e *Engine) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				e.Progress = func(p Progress) {
					if p.Name == "on delivery" {
						cancel()
					}
				}
				result, err := e.Run(ctx)
				if err == nil || result == nil {
					t.Fatalf("the result is %v, and the error %v", result, err)
				}
				r := judgeResult(t, result).expect(t, c.verdict)
				shown := slices.ContainsFunc(r.findings, func(f evidence.Finding) bool { return strings.Contains(f.String(), c.want) })
				if cut := r.findings[len(r.History.Trials)-1]; !shown || cut.Outcome != evidence.NotTried {
					t.Errorf("%q is shown: %t; the unfinished fault is %s", c.want, shown, cut.Outcome)
				}
			})
		})
	}
}
