package plan

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Untried names the distinct units of work at which a crash or an error has not struck, because the plan has met
// its limit or the program has not come there again.
func Untried(p *history.Profile, trials []history.Trial) (names []string) {
	settled := map[string]bool{} // the judge reports a fault that was left out
	for _, t := range trials {
		if t.Struck() || cmp.Or(t.NotTried, t.Missed) != "" {
			settled[t.Fault.Name] = true
		}
	}
	check := func(prefix string, steps moment.Line, points []int) {
		for _, i := range Certain(p, steps, points) {
			if name := Label(steps, i); !settled[prefix+name] && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	steps := p.One.Steps()
	check("before ", steps, Distinct(steps, moment.Moment.TakesEffect))
	check(fault.FailWrite.AtWrites.Prefix, Counted(OwnWork(p), fault.FailWrite), Fallible(p))
	return slices.Clip(names[:min(len(names), timing.MostOfAKind)])
}
