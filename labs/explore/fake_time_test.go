package explore

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"
)

// fakeTime is the clock of a world's programs.
type fakeTime struct {
	mu      sync.Mutex
	ahead   time.Duration
	skipped chan struct{} // closed by the next skip
}

// drive puts the engine on the clock, with the default horizon.
func (c *fakeTime) drive(e *Engine) {
	c.skipped, e.Time, e.Scenario.Test.Wait = make(chan struct{}), c, 0
	e.Setup.Choice.Only = []string{"before write", "before the ack"}
}

func (c *fakeTime) Skip(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	close(c.skipped)
	c.ahead, c.skipped = c.ahead+d, make(chan struct{})
}

func (*fakeTime) Idle() bool { return true }
func (*fakeTime) Err() error { return nil }
func (*fakeTime) Reset()     {}

func (c *fakeTime) now() (_ time.Time, skipped <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Now().Add(c.ahead), c.skipped
}

// sleep reports whether ctx has outlived a pause.
func (c *fakeTime) sleep(ctx context.Context, d time.Duration) bool {
	now, skipped := c.now()
	for end := now.Add(d); now.Before(end) && ctx.Err() == nil; now, skipped = c.now() {
		select {
		case <-ctx.Done():
		case <-skipped:
		case <-time.After(end.Sub(now)):
		}
	}
	return ctx.Err() == nil
}

// every gives each instance a timer, which ends with it.
func (c *fakeTime) every(d time.Duration, job func(*fakeProcess)) func(*fakeProcess) {
	return func(p *fakeProcess) {
		go func() {
			for c.sleep(p.ctx, d) {
				job(p)
			}
		}()
	}
}

func finishMarked(p *fakeProcess) {
	for _, id := range p.world.rows("seen") {
		p.store("done", id)
	}
}

func TestTimeSkipsToASweeper(t *testing.T) {
	c := new(fakeTime)
	inWorld(t, &world{start: c.every(7*time.Minute, finishMarked), handle: markThenWork}, func(t *testing.T, e *Engine) {
		c.drive(e)
		began := time.Now()
		runEngine(t, e).expect(t, safe)
		if took := time.Since(began); took > time.Minute {
			t.Errorf("the test has taken %s of real time", took)
		}
	})
}

func TestSweeperBeyondTheHorizonComesTooLate(t *testing.T) {
	c := new(fakeTime)
	inWorld(t, &world{start: c.every(time.Hour, finishMarked), handle: markThenWork}, func(t *testing.T, e *Engine) {
		c.drive(e)
		runEngine(t, e).expect(t, notSafe).expectCauses(t, skipped)
	})
}

func TestNoTimeSkipsWhileTheProgramComputes(t *testing.T) {
	const work = 300 * time.Millisecond
	c, w := new(fakeTime), &world{handle: storeThenAck}
	var runs []time.Duration
	w.start = c.every(time.Minute, func(p *fakeProcess) {
		p.computes.Store(true)
		defer p.computes.Store(false)
		began, _ := c.now()
		p.sleep(work)
		ended, _ := c.now()
		w.locked(func() { runs = append(runs, ended.Sub(began)) })
	})
	inWorld(t, w, func(t *testing.T, e *Engine) {
		c.drive(e)
		runEngine(t, e).expect(t, safe)
		w.locked(func() {
			if len(runs) == 0 || slices.Max(runs) > work {
				t.Errorf("on the program's clock its job has taken %s, want %s each time", runs, work)
			}
		})
	})
}
