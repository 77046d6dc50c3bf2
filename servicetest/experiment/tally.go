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
	// The faults that follow another are in neither expected nor queued. conditional counts them all, and the other two count
	// those for which that other fault has ended.
	conditional, needed, needless int
}

// expect takes the faults that are still to be enqueued.
func (t *tally) expect(faults []plan.Fault) {
	certain := slices.DeleteFunc(slices.Clone(faults), func(f plan.Fault) bool { return f.Follows != "" })
	t.expected, t.conditional = slices.Concat(t.queued, certain), max(t.conditional, len(faults)-len(certain))
}

// undecided estimates how many further conditional faults will be needed, from their share so far.
func (t *tally) undecided() int {
	decided := t.needed + t.needless
	return max(0, t.conditional-decided) * (t.needed + 1) / (decided + 1)
}

func (t *tally) end(f plan.Fault) {
	if i := slices.IndexFunc(t.running, func(o plan.Fault) bool { return o.Name == f.Name }); i >= 0 {
		t.running, t.ended = slices.Delete(t.running, i, i+1), append(t.ended, f)
	}
}

func (t *tally) begun() int { return len(t.running) + len(t.ended) }

func (t *tally) planned() int { return max(max(len(t.expected), len(t.queued))+t.needed, t.begun()) }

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
	return timing.Left(now.Sub(t.began), len(t.ended)+referencesEnded, t.planned()+t.undecided()+referencesBegun+len(sizes))
}
