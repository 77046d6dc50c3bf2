package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/migrate"
)

// cost is what mqlab has spent on a case, in seconds. The set-up of the case does not count.
type cost struct {
	Seconds, CPU float64
	FirstFault   float64 // from the beginning of the test; 0 if no fault was tried
	Idle         float64 // see history.Wait
}

// saveCost gathers the cost from the folder of a case that has run.
func saveCost(dir string) error {
	times, err := os.ReadFile(filepath.Join(dir, timesFile))
	if err != nil {
		return fmt.Errorf("the script has not run mqlab: %w", err)
	}
	var c cost
	var user, system float64
	if _, err := fmt.Sscan(string(times), &c.Seconds, &user, &system); err != nil {
		return fmt.Errorf("read mqlab's times: %w", err)
	}
	c.CPU = user + system
	if h := historyIn(dir); h != nil {
		c.addHistory(h)
	}
	text, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, costFile), text, 0o644)
}

// historyIn returns the history of a case's test, or nil if it has saved none.
func historyIn(dir string) (h *history.History) {
	_ = filepath.WalkDir(filepath.Join(dir, "runs"), func(path string, _ fs.DirEntry, err error) error { // as above
		if h == nil && filepath.Base(path) == history.File {
			h, err = migrate.LoadHistory(path)
		}
		return err
	})
	return h
}

func (c *cost) addHistory(h *history.History) {
	for _, i := range h.Struck() {
		began := h.Trials[i].Span.Began.Sub(h.Course.Started).Seconds()
		if c.FirstFault == 0 || began < c.FirstFault {
			c.FirstFault = began
		}
	}
	for _, w := range h.Waits {
		c.Idle += w.Idle.Seconds()
	}
}
