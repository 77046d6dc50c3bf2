package explore

import (
	"slices"
	"testing"
	"time"

	"github.com/mqlab/mqlab/labs/internal/run/runtest"
)

// drive puts the engine on a clock, with the default horizon.
func drive(e *Engine, c *runtest.Clock) {
	e.Time, e.Scenario.Test.Wait = c, 0
	e.Setup.Choice.Only = []string{"before write", "before the ack"}
}

func finishMarked(p *runtest.Process) {
	for _, id := range p.World.Rows("seen") {
		p.Store("done", id)
	}
}

func TestTimeSkipsToASweeper(t *testing.T) {
	c := new(runtest.Clock)
	inWorld(t, &runtest.World{Start: c.Every(7*time.Minute, finishMarked), Handle: runtest.MarkThenWork}, func(t *testing.T, e *Engine) {
		drive(e, c)
		began := time.Now()
		runEngine(t, e).expect(t, safe)
		if took := time.Since(began); took > time.Minute {
			t.Errorf("the test has taken %s of real time", took)
		}
	})
}

func TestSweeperBeyondTheHorizonComesTooLate(t *testing.T) {
	c := new(runtest.Clock)
	inWorld(t, &runtest.World{Start: c.Every(time.Hour, finishMarked), Handle: runtest.MarkThenWork}, func(t *testing.T, e *Engine) {
		drive(e, c)
		runEngine(t, e).expect(t, notSafe).expectCauses(t, skipped)
	})
}

func TestNoTimeSkipsWhileTheProgramComputes(t *testing.T) {
	const work = 300 * time.Millisecond
	c, w := new(runtest.Clock), &runtest.World{Handle: runtest.StoreThenAck}
	var runs []time.Duration
	w.Start = c.Every(time.Minute, func(p *runtest.Process) {
		p.Computes.Store(true)
		defer p.Computes.Store(false)
		began, _ := c.Now()
		p.Sleep(work)
		ended, _ := c.Now()
		w.Locked(func() { runs = append(runs, ended.Sub(began)) })
	})
	inWorld(t, w, func(t *testing.T, e *Engine) {
		drive(e, c)
		runEngine(t, e).expect(t, safe)
		w.Locked(func() {
			if len(runs) == 0 || slices.Max(runs) > work {
				t.Errorf("on the program's clock its job has taken %s, want %s each time", runs, work)
			}
		})
	})
}
