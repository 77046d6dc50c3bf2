package plan

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Peers returns the names of the crashes and the errors between the two units between which a fault has struck, or nil
// if the fault has no such place. line ends with the moment of the strike.
func Peers(p *history.Profile, t *history.Trial, line moment.Line) []string {
	kind, steps := t.FaultKind(), p.One.Steps()
	if !t.Struck() {
		return nil
	}
	if t.Again != "" { // a second kill has struck at another place
		return nil
	}
	if kind.WhenIdle { // strikes outside the work
		return nil
	}
	if len(line) == 0 || line[len(line)-1].Arrives() {
		return nil
	}
	if t.Before != nil && !letsStepHappen(kind) {
		line = line[:len(line)-1]
	}
	next := nextUnit(steps, line, t.Fault.Part, t.Fault.Messages > 1)
	if next < 0 {
		return nil
	}
	return append(Equivalents(scenario.Injection{Name: "before "}, steps, next), Equivalents(failing(fault.FailWrite, 0), steps, next)...)
}

// letsStepHappen reports whether the struck step takes effect, as it does if a stop signal arrives or its answer is lost.
func letsStepHappen(kind *fault.Kind) bool {
	if kind.Hazard == fault.Shutdown {
		return true
	}
	return kind.Survivable && kind.Error != ""
}

// nextUnit follows a line through the steps of a message, and returns the first unit that has yet to take effect, or
// -1. With several messages, the steps begin again after the last.
func nextUnit(steps, line moment.Line, part int, several bool) int {
	var ends []int
	for i, m := range steps {
		if m.TakesEffect() && m.Part >= part-1 {
			ends = append(ends, i)
		}
	}
	done := 0
	for _, m := range line {
		if !m.TakesEffect() {
			continue
		}
		is := func(i int) bool { return units.Kind(steps[i]) == units.Kind(m) && steps[i].Within == m.Within }
		if ahead := slices.IndexFunc(ends[done:], is); ahead >= 0 {
			done += ahead + 1
		} else if anew := slices.IndexFunc(ends, is); several && anew >= 0 {
			done = anew + 1
		}
	}
	if done == len(ends) {
		return -1
	}
	return ends[done]
}
