package plan

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// unitsOf returns the steps before which crashes leave different states, and their positions. Between two units
// nothing lasts, so the crash before a unit is also the crash after its predecessor. also adds further steps.
//
// A file that is named like a log may be a list of finished messages. The first line about a message that
// follows a change therefore counts too, once for each file.
func unitsOf(steps moment.Line, also func(int) bool) (units moment.Line, positions []int) {
	changed, logs := false, map[string]bool{}
	for i, m := range steps {
		marker := changed && m.Log && m.Numbers != nil && !logs[m.Target]
		if logs[m.Target] = logs[m.Target] || marker; m.TakesEffect() || marker || also(i) {
			units, positions = append(units, m), append(positions, i)
		}
		changed = changed || m.TakesEffect() && m.Works()
	}
	return units, positions
}

// kindOf returns the same text for all repetitions of a unit. The lines of a file are repetitions.
func kindOf(m moment.Moment) string {
	if m.Verb == moment.Send || m.Commits() {
		return m.Target + " " + m.Aim()
	}
	return m.Object()
}

// newKinds returns a function that takes the moments of a line, and reports whether a moment is worth a fault.
// Moments that look alike may still come from different code, so the first few of a kind count. Under TLS all
// moments look alike.
func newKinds() func(moment.Moment) bool {
	count := map[string]int{}
	return func(m moment.Moment) bool {
		count[kindOf(m)]++
		opaque := m.Commits() || m.Verb == moment.Send && cmp.Or(m.Operation, m.Text) == ""
		return m.Encrypted > 0 || count[kindOf(m)] == 1 || opaque && count[kindOf(m)] <= timing.FewAlike
	}
}

// Untried names the distinct units of work before which no crash has struck, because the search has met its
// limit or the program has not come there again. It is empty if the search was left out.
func Untried(p *history.Profile, trials []history.Trial) (names []string) {
	steps, tried, planned := p.One.Steps(), map[string]bool{}, map[int]bool{}
	for _, t := range trials {
		if t.Point > 0 && t.NotTried != "" {
			return nil
		}
		if planned[t.Point-1] = true; t.Point > 0 && t.Struck() {
			tried[kindOf(steps[t.Point-1])] = true
		}
	}
	inBatch := changes(p.Many)
	for i, m := range steps {
		work := m.Works() && (m.Numbers != nil || m.Operation != "" && inBatch[m.Aim()] >= timing.Several)
		if m.TakesEffect() && (work && !tried[kindOf(m)] || m.Encrypted > 0 && !planned[i]) {
			names, tried[kindOf(m)] = append(names, label(steps, i)), true
		}
	}
	return slices.Clip(names[:min(len(names), timing.MostOfAKind)])
}
