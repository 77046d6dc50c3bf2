package experiment

import (
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// tally counts the faults for the progress.
type tally struct {
	began                            time.Time
	expected, queued, running, ended []plan.Fault
}

func (t *tally) end(f plan.Fault) {
	if i := slices.IndexFunc(t.running, func(o plan.Fault) bool { return o.Name == f.Name }); i >= 0 {
		t.running, t.ended = slices.Delete(t.running, i, i+1), append(t.ended, f)
	}
}

func (t *tally) begun() int { return len(t.running) + len(t.ended) }

func (t *tally) planned() int { return max(len(t.expected), len(t.queued), t.begun()) }

// awaited describes the fault that has been running for longest.
func (t *tally) awaited(p *history.Profile) string {
	oldest := p.Describe(t.running[0].Injection)
	if len(t.running) > 1 {
		return fmt.Sprintf("%d faults, such as: %s", len(t.running), oldest)
	}
	return "one fault: " + oldest
}

// left estimates the rest of the test from the runs so far. Besides the references that have begun, it expects one for
// each number of messages that no fault has had yet.
func (t *tally) left(now time.Time, referencesBegun, referencesEnded int) time.Duration {
	sizes := map[[2]int]bool{}
	for _, f := range slices.Concat(t.expected, t.queued) {
		sizes[[2]int{f.Messages, f.Meanwhile}] = true
	}
	for _, f := range t.ended {
		delete(sizes, [2]int{f.Messages, f.Meanwhile})
	}
	return timing.Left(now.Sub(t.began), len(t.ended)+referencesEnded, t.planned()+referencesBegun+len(sizes))
}
