package main

import (
	"bytes"
	"time"

	"github.com/mqlab/mqlab/cmd/mqlab/timeline"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// watch is who is told what happens in a run: on a terminal its story, elsewhere
// a line for each step that has ended.
func (a *app) watch(l *labs.Lab) func(evidence.Moment) {
	screen, terminal := timeline.ScreenOf(a.err)
	d, err := registry().Driver(l.Product)
	if terminal && err == nil {
		return timeline.New(notes{a}, screen, l, d).Tell
	}
	started := map[string]time.Time{}
	return func(m evidence.Moment) {
		switch m.Kind {
		case "start":
			started[m.Step] = m.Time
		case "exit":
			a.say("%-14s exit %-3d  %s", m.Step, *m.Exit, m.Time.Sub(started[m.Step]).Round(time.Millisecond))
		}
	}
}

// notes is a terminal, for whole lines; while a key is waited for it does not go
// back to the line's beginning by itself.
type notes struct{ a *app }

func (n notes) Write(b []byte) (int, error) {
	n.a.mu.Lock()
	defer n.a.mu.Unlock()
	if _, err := n.a.err.Write(bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n"))); err != nil {
		return 0, err
	}
	return len(b), nil
}
