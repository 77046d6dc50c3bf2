package experiment

import (
	"errors"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// paces chooses how each run settles. Most runs take a few long skips, which can only show that nothing more happens.
type paces struct {
	allowsLong bool // the program survives long skips

	mu        sync.Mutex
	lastCrash string         // the name of the last crash on a message's path
	counted   []fault.Hazard // have had their fault with small skips
	stirred   []fault.Hazard // after their faults, long skips have changed what the program does; "" stands for no fault
}

// expect takes the faults of the test before the first one begins.
func (p *paces) expect(faults []plan.Fault) {
	for _, f := range faults {
		if f.Point > 0 {
			p.lastCrash = f.Name
		}
	}
}

// choose returns the pace of a fault that is about to begin. One fault of each hazard gets small skips, because a timer
// may count its ticks. Of the crashes it is the last on the path, after which finished work comes again.
func (p *paces) choose(f plan.Fault, setup *history.Setup) wait.Pace {
	p.mu.Lock()
	defer p.mu.Unlock()
	hazard := f.Halt.Kind().Hazard
	awaitsLastCrash := hazard == fault.Crash && p.lastCrash != "" && f.Name != p.lastCrash
	switch {
	case setup.Replay, setup.Choice.All:
		return wait.Small
	case awaitsLastCrash, slices.Contains(p.counted, hazard):
		return wait.Long
	}
	p.counted = append(p.counted, hazard)
	return wait.Small
}

// passOn gives the small skips of a fault that has not struck to the next fault of its hazard.
func (p *paces) passOn(f plan.Fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.counted = slices.DeleteFunc(p.counted, func(h fault.Hazard) bool { return h == f.Halt.Kind().Hazard })
	if f.Name == p.lastCrash {
		p.lastCrash = ""
	}
}

// quickest returns the pace Long, unless long skips are of no use after the faults of a hazard.
func (p *paces) quickest(hazard fault.Hazard) wait.Pace {
	p.mu.Lock()
	defer p.mu.Unlock()
	stirred := slices.Contains(p.stirred, hazard) || slices.Contains(p.stirred, "")
	if stirred || !p.allowsLong {
		return wait.Usual
	}
	return wait.Long
}

// isRuledOut reports whether a run has taken long skips, and the references have shown since that they are of no use.
func (p *paces) isRuledOut(pace wait.Pace) bool {
	return pace == wait.Long && p.quickest("") != wait.Long
}

// perform carries out a run at a pace. It falls back to the usual pace if long skips are of no use.
func (p *paces) perform(pace wait.Pace, hazard fault.Hazard, at func(wait.Pace) (run.Recording, error)) (run.Recording, error) {
	if pace == wait.Long && p.quickest(hazard) == wait.Long {
		if r, err := at(pace); !errors.Is(err, wait.ErrStirred) {
			return r, err
		}
		p.noteStirred(hazard)
	}
	return at(pace.Careful())
}

func (p *paces) noteStirred(hazard fault.Hazard) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stirred = append(p.stirred, hazard)
}
