package console

import (
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/report/timeline"
)

// longestSilence keeps a log well below 30 s without a line, even on a busy machine.
const longestSilence = 20 * time.Second

// Doing sets the activity that KeepTalking names.
func (c *Console) Doing(activity string) {
	c.Lock()
	defer c.Unlock()
	c.doing = activity
}

// KeepTalking prints a line whenever a log has been silent for long. A terminal has its status line instead.
func (c *Console) KeepTalking() (stop func()) {
	if _, terminal := timeline.ScreenOf(c.Err); terminal {
		return func() {}
	}
	var running sync.WaitGroup
	began, ticker, stopped := time.Now(), time.NewTicker(time.Second), make(chan struct{})
	running.Go(func() {
		for {
			select {
			case <-stopped:
				return
			case <-ticker.C:
				c.breakSilence(time.Since(began))
			}
		}
	})
	return func() {
		ticker.Stop()
		close(stopped)
		running.Wait()
	}
}

func (c *Console) breakSilence(elapsed time.Duration) {
	c.Lock()
	silence, doing := min(elapsed, time.Since(c.spoke)), c.doing
	c.Unlock()
	if silence >= longestSilence {
		c.Note("still running after %s%s", elapsed.Round(time.Second), strings.TrimSuffix(": "+doing, ": "))
	}
}
