package explore

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
)

// longestRecovery bounds the moments of a recovery that a history keeps.
const longestRecovery = 200

// addAftermath notes what the program did and printed after each fault that has shown a defect.
func (rec *recorder) addAftermath(h *history.History) {
	findings := rec.judge(h)
	rec.ledger.With(func(r *ledger.Records) {
		for i, f := range findings {
			if n := h.Exposing(findings, i); n > 0 && f.Defective() {
				t, timeline := r.Trials[n], &h.Trials[n].Timeline
				timeline.Recovery = recoveryOf(t, ledger.MessagesOf(r.Trials), &h.Profile)
				line := exception(string(t.Reaction), outputOf(r.Trials[0]))
				timeline.Exception = new(launch.Tail(rec.hide(line))).Lines(1)
			}
		}
	})
}

// recoveryOf returns the work for a fault's message after the strike. Amid several messages it is unknown whose work
// a moment is, and the result is nil.
func recoveryOf(t *ledger.Trial, all []*ledger.Message, p *history.Profile) moment.Line {
	if t.Fault.Messages > 1 || t.Fed >= len(t.Messages) {
		return nil
	}
	own, usual := t.Messages[t.Fed].Number, units.Count(p.One)
	others := slices.DeleteFunc(numbersOf(all), func(n string) bool { return n == own })
	var line moment.Line
	latest := true // no other message has arrived since
	for _, m := range units.Without(units.Attribute(t.Recovery, p.Habits), others) {
		mentions := slices.Contains(slices.Concat(m.Numbers, m.About), own)
		if m.Arrives() {
			latest = mentions
		}
		familiar := latest && m.Works() && usual[units.Kind(m)] > 0 // unlike a migration at the start
		if (mentions || familiar) && noteworthy(m) {
			line = append(line, m)
		}
	}
	if len(line) > longestRecovery {
		return nil
	}
	return line
}

func noteworthy(m moment.Moment) bool {
	return m.Arrives() || !m.Chore && (m.TakesEffect() || m.InTransaction)
}

func outputOf(t *ledger.Trial) (text string) {
	for _, step := range slices.Sorted(maps.Keys(t.Output)) {
		text += string(*t.Output[step]) + "\n"
	}
	return text
}

var thrown = lazy.Regexp(`\w(Error|Exception)\b|^(panic|Error):`)

// exception returns the first exception in some output, or else its first error. The usual output does not count.
func exception(output, usual string) (found string) {
	tells := func(line string) bool {
		return complaint.MatchString(line) && !stackFrame.MatchString(line) && !accessLog.MatchString(line)
	}
	known := map[string]bool{}
	for line := range strings.Lines(usual) {
		if tells(line) {
			known[moment.General(line)] = true
		}
	}
	for line := range strings.Lines(output) {
		switch {
		case !tells(line), known[moment.General(line)]:
		case thrown().MatchString(line):
			return line
		default:
			found = cmp.Or(found, line)
		}
	}
	return found
}
