package scheduler

import (
	"context"
	"runtime"
	"slices"

	"github.com/mqlab/mqlab/scenario"
)

// mostWorkers bounds the default. The labs of a product share one simulated broker.
const mostWorkers = 16

// Each calls run for every lab, and waits for all calls. started counts the calls so far, including this call. No lab
// starts after ctx has ended.
//
// If workers is 0, the light labs run side by side, and then the others one at a time: a real broker has short timers
// that a busy machine misses, and two runs of a user's program may share files or ports.
func (p *Pool) Each(ctx context.Context, all []*scenario.Lab, workers int, run func(index, started int)) {
	if workers > 0 {
		each(ctx, all, workers, run)
		return
	}
	simulated := map[string]bool{}
	for _, l := range all {
		if _, asked := simulated[l.Product]; !asked && len(all) > 1 {
			simulated[l.Product] = p.Opener.Simulates(ctx, l.Product, p.Choices)
		}
	}
	light := func(l *scenario.Lab) bool { return simulated[l.Product] && !runsProgram(&l.Scenario) }
	lightFirst(ctx, all, light, min(2*runtime.GOMAXPROCS(0), mostWorkers), run) // a lab waits for more than half of its time
}

// lightFirst runs the light labs on several workers, and then the others on one.
func lightFirst(ctx context.Context, all []*scenario.Lab, light func(*scenario.Lab) bool, workers int, run func(index, started int)) {
	before := 0
	batch := func(wanted bool, workers int) {
		var labs []*scenario.Lab
		var indexes []int
		for i, l := range all {
			if light(l) == wanted {
				labs, indexes = append(labs, l), append(indexes, i)
			}
		}
		each(ctx, labs, workers, func(i, started int) { run(indexes[i], before+started) })
		before += len(labs)
	}
	batch(true, workers)
	batch(false, 1)
}

// runsProgram reports whether a lab starts a program of the user.
func runsProgram(sc *scenario.Scenario) bool {
	return sc.Test != nil || slices.ContainsFunc(sc.Steps, func(s scenario.Step) bool {
		probes := s.Inspect != "" && s.Inspect != scenario.InspectBroker
		return s.Command != nil || probes
	})
}
