package plan

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// worker takes the jobs of a queue that has no proxy.
type worker struct{ consumer }

func (w worker) crashes() []Fault { return append(afterLastChange(w.p), whileFetching(w.p)...) }

func (worker) overruns(points []int) []int {
	return slices.Compact([]int{points[0], points[len(points)-1]})
}

func (w worker) malformed() []Fault {
	if !w.p.Jobs.JSON {
		return nil
	}
	return w.consumer.malformed()
}

// AfterTheWork returns the time from the last change of a job to its last step, which is mostly the ack.
func AfterTheWork(p *history.Profile) time.Duration {
	return p.One.WorkSince(EndOfWork(p, p.One))
}

// afterLastChange returns a crash right behind the work of a job. The line lacks an ack that looks like a poll.
func afterLastChange(p *history.Profile) []Fault {
	steps := p.One.Steps()
	i := EndOfWork(p, steps)
	if i < 0 {
		return nil
	}
	f := at(scenario.Injection{Name: "after "}, steps, i)
	f.Halt, f.Fallbacks = delayed(f.Halt, timing.NextStep), nil
	return []Fault{f}
}

// whileFetching returns the crashes between the requests by which a worker fetches a job.
func whileFetching(p *history.Profile) (faults []Fault) {
	steps := p.Jobs.Fetch
	for i := range min(len(steps), timing.MostOfAKind) {
		f := at(scenario.Injection{Name: "while fetching, before ", Halt: scenario.Strike{Fetching: true}}, steps, i)
		byVerb := before(moment.Place{Pattern: steps[i].Verb, Nth: i + 1}) // the name may hold the job's ID
		byVerb.Fetching = true
		f.Fallbacks, f.WarmUp = []scenario.Strike{byVerb}, true
		faults = append(faults, f)
	}
	return faults
}

// cuts returns the faults that break the connection to a job queue: at the first request after
// the delivery, and at the first request after the work, which is mostly the ack. If all requests may be
// work, the connection breaks at the last request.
func (w worker) cuts() (faults []Fault) {
	p, steps := w.p, w.p.One.Steps()
	var points []int
	for _, from := range []int{0, EndOfWork(p, steps) + 1} {
		if i := slices.IndexFunc(steps[from:], p.Bookkeeping); i >= 0 {
			points = append(points, from+i)
		}
	}
	last := lastIndex(steps, func(m moment.Moment) bool { return units.SendsTo(m, p.Jobs.Server) })
	if points == nil && last >= 0 {
		points = []int{last}
	}
	for _, i := range slices.Compact(points) {
		cut := of(fault.Cut, "connection cut before ")
		cut.Meanwhile = 1
		faults = append(faults, at(cut, steps, i))
	}
	return faults
}

// errorsInTheQueue returns errors at the writes that only seem to be bookkeeping. They mention the job,
// so they may be its work.
func errorsInTheQueue(p *history.Profile) (faults []Fault) {
	steps := p.One.Steps()
	for i, m := range steps {
		if len(faults) >= timing.MostOfAKind {
			break
		}
		if units.BeginsChange(m) && p.Bookkeeping(m) {
			faults = append(faults, at(failing(fault.FailWrite, 0), steps, i), at(failing(fault.LoseAnswer, 0), steps, i))
		}
	}
	return faults
}

// freezes returns the fault that gives a second worker the chance to fetch a job which the first
// worker has read, and may not have claimed yet. Only an expired lease gives a claimed job to a second worker.
func (w worker) freezes(history.Choice) ([]Fault, int) {
	steps := w.p.One.Steps()
	if i := slices.IndexFunc(steps, mayClaim); i >= 0 {
		return []Fault{at(of(fault.Pause, "frozen before "), steps, i)}, 0
	}
	return nil, 0
}

func mayClaim(m moment.Moment) bool {
	if m.Thread == 0 { // a moment of the proxy
		return false
	}
	return !m.Reads && !m.Log
}

// Overruns returns the faults in which a handler outlasts its lease: before its first change, and
// before the last change that may follow a duplicate check.
func Overruns(p *history.Profile) (faults []Fault) {
	steps, points := AfterChecks(p)
	if points == nil {
		return nil
	}
	for _, i := range modeOf(p).overruns(points) {
		faults = append(faults, at(of(fault.Overrun, "slow before "), steps, i))
	}
	return faults
}
