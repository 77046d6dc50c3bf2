package experiment

import (
	"sync"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/servicetest/run/runtest"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// writeBehind gives a test a program that keeps each order in memory, until a timer bills it.
func writeBehind(f *fakeTest, period time.Duration) {
	var pending sync.Map // the orders of each process
	f.Program.Start = func(p *runtest.Process) {
		orders := make(chan string, 1000)
		pending.Store(p, orders)
		p.World.Clock.Every(period, func(p *runtest.Process) {
			for len(orders) > 0 {
				p.Store("billed", <-orders)
			}
		})(p)
	}
	f.Program.Handle = func(p *runtest.Process, id string) {
		if !p.Has("done", id) {
			p.Insert("done", id)
			orders, _ := pending.Load(p)
			orders.(chan string) <- id
		}
		p.Ack()
	}
	f.Setup.Choice.Only = []string{"before the ack"}
}

func TestTheHorizonGrowsForASlowTimer(t *testing.T) {
	withProgram(t, nil, func(t *testing.T, f *fakeTest) {
		writeBehind(f, 15*time.Minute)
		if h := f.history(t); len(failures(h)) == 0 || h.Course.Waited < 15*time.Minute {
			t.Errorf("after %s, the failures are %v", h.Course.Waited, failures(h))
		}
	})
}

func TestADailyTimerRulesOutSafe(t *testing.T) {
	withProgram(t, nil, func(t *testing.T, f *fakeTest) {
		writeBehind(f, 24*time.Hour)
		gaps := f.history(t).State.Gaps
		if len(gaps) != 1 || gaps[0].Place != "billed" || gaps[0].Wait < 24*time.Hour {
			t.Errorf("the gaps are %+v", gaps)
		}
	})
}

func TestALoopThatCountsItsTurnsIsNotAccused(t *testing.T) {
	storeAckBook := func(p *runtest.Process, id string) {
		p.Store("inbox", id)
		p.Ack()
		p.Store("booked", id)
	}
	withProgram(t, storeAckBook, func(t *testing.T, f *fakeTest) {
		f.Program.Start = func(p *runtest.Process) {
			turn := 0
			p.World.Clock.Every(time.Second, func(p *runtest.Process) {
				if turn++; turn%300 != 0 {
					return
				}
				for _, id := range p.World.Rows("inbox") {
					p.Store("booked", id)
				}
			})(p)
		}
		f.Setup.Choice.Only = []string{"before write booked"}
		if h := f.history(t); len(h.Struck()) == 0 || verdict.Of(verdict.Findings(h)) != assert.Held {
			t.Errorf("the failures of %d faults are %v", len(h.Struck()), failures(h))
		}
	})
}
