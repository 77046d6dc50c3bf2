package record

import (
	"maps"
	"slices"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/explore/internal/output"
	"github.com/mqlab/mqlab/labs/explore/internal/read"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
)

// longestRecovery bounds the moments of a recovery that a history keeps.
const longestRecovery = 200

// addRecoveries notes what the program did and printed after each fault that has shown a defect.
func (rec *Recorder) addRecoveries(h *history.History) {
	findings := rec.Judge(h)
	for i, f := range findings {
		if f.Defective() {
			rec.AddRecovery(h, h.Exposing(findings, i))
		}
	}
}

// AddRecovery does so for a single trial.
func (rec *Recorder) AddRecovery(h *history.History, trial int) {
	if trial <= 0 {
		return
	}
	rec.Ledger.With(func(r *ledger.Records) {
		t, timeline := r.Trials[trial], &h.Trials[trial].Timeline
		timeline.Recovery = recoveryOf(t, ledger.MessagesOf(r.Trials), &h.Profile)
		line := output.Exception(string(t.Reaction), outputOf(r.Trials[0]))
		timeline.Exception = new(launch.Tail(rec.Hide.Text(line))).Lines(1)
	})
}

// recoveryOf returns the work for a fault's message after the strike. Amid several messages it is unknown whose work
// a moment is, and the result is nil.
func recoveryOf(t *ledger.Trial, all []*ledger.Message, p *history.Profile) moment.Line {
	if t.Fault.Messages > 1 || t.Fed >= len(t.Messages) {
		return nil
	}
	own, usual := t.Messages[t.Fed].Number, units.Count(p.One)
	others := slices.DeleteFunc(read.Numbers(all), func(n string) bool { return n == own })
	var line moment.Line
	latest := true // no other message has arrived since
	for _, m := range units.Without(units.Attribute(t.Recovery, p.Habits), others) {
		belongs := slices.Contains(slices.Concat(m.Numbers, m.About), own)
		if m.Arrives() {
			latest = belongs
		}
		if familiar := m.Works() && usual[units.Kind(m)] > 0; familiar && latest { // unlike a migration at the start
			belongs = true
		}
		if belongs && noteworthy(m) {
			line = append(line, m)
		}
	}
	if len(line) > longestRecovery {
		return nil
	}
	return line
}

func noteworthy(m moment.Moment) bool {
	switch {
	case m.Arrives():
		return true
	case m.Chore:
		return false
	}
	return m.TakesEffect() || m.InTransaction
}

func outputOf(t *ledger.Trial) (text string) {
	for _, step := range slices.Sorted(maps.Keys(t.Output)) {
		text += string(*t.Output[step]) + "\n"
	}
	return text
}
