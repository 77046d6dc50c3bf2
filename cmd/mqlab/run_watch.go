package main

import (
	"bytes"
	"time"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report/timeline"
	"github.com/mqlab/mqlab/scenario"
)

// watch returns the observer of a run. The observer prints the timeline on a terminal, and
// otherwise a line for each finished step.
func (a *app) watch(l *scenario.Lab) func(evidence.Moment) {
	screen, terminal := timeline.ScreenOf(a.Err)
	d, err := products.DriverOf(l.Product)
	if terminal && err == nil {
		return timeline.New(notes{a}, screen, l, d).Print
	}
	started := map[string]time.Time{}
	return func(m evidence.Moment) {
		switch m.Kind {
		case "start":
			started[m.Step] = m.Time
		case "exit":
			a.Say("%-14s exit %-3d  %s", m.Step, *m.Exit, m.Time.Sub(started[m.Step]).Round(time.Millisecond))
		}
	}
}

// notes writes lines to the terminal with CRLF endings, because the terminal is in raw mode
// while interactive mode waits for a key.
type notes struct{ a *app }

func (n notes) Write(b []byte) (int, error) {
	n.a.Lock()
	defer n.a.Unlock()
	if _, err := n.a.Err.Write(bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n"))); err != nil {
		return 0, err
	}
	return len(b), nil
}
