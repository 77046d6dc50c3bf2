package run

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/output"
)

// longestWork bounds the moments of a trial that a history keeps.
const longestWork = 500

// AddRecovery notes what the program did and printed in a trial, for the explanation of a defect.
func (rec *Recorder) AddRecovery(h *history.History, trial int) {
	if trial <= 0 {
		return
	}
	rec.Ledger.With(func(r *ledger.Records) {
		t, timeline := r.Trials[trial], &h.Trials[trial].Timeline
		before, after := rec.workOf(t)
		if room := longestWork - len(before); t.Stall != nil && room > 0 && len(after) > room { // the rest only repeats itself
			after, timeline.Endless = after[:room], true
		}
		if len(before)+len(after) <= longestWork {
			timeline.Work, timeline.Recovery, timeline.Followed = before, after, true
		}
		timeline.Exception = new(launch.Tail(rec.Hide.Text(exceptionOf(t, r.Trials[0])))).Lines(1)
	})
}

// workOf returns the moments that make up the steps before and after the strike. The struck moment ends the first line.
func (rec *Recorder) workOf(t *ledger.Trial) (before, after moment.Line) {
	struck, twin := -1, -1
	if t.StruckBefore() && len(t.Line) > 0 {
		struck, twin = len(t.Line)-1, t.HeldAt()
	}
	line := slices.Concat(t.Line, t.Recovery)
	for i, m := range line { // the fault may harm an earlier message, whose steps must then not pass for background
		line[i].Own = m.Own || m.About != nil && m.Changes()
	}
	undoes := rollbacks(line, t.Timeline.Restart)
	for i, m := range units.Attribute(line, rec.Profile.Habits) {
		if isStep := steps.Noteworthy(m) && !undoes[i]; i == twin || i != struck && !isStep {
			continue
		}
		if m.Verb != moment.Send && !m.Commits() { // a new version of a file may hold older data
			m.Text = ""
		}
		if i < len(t.Line) {
			before = append(before, m)
		} else {
			after = append(after, m)
		}
	}
	return before, after
}

// rollbacks returns the positions at which SQLite undoes a killed transaction, in the instances from a restart on.
func rollbacks(line moment.Line, restart int) map[int]bool {
	undoes, journals := map[int]bool{}, map[int]*units.Journal{}
	for i, m := range line {
		if isRestarted := restart > 0 && m.Instance >= restart; isRestarted && units.InSQLite(m) {
			journals[m.Instance] = cmp.Or(journals[m.Instance], new(units.Journal))
			undoes[i] = journals[m.Instance].RollsBack(m)
		}
	}
	return undoes
}

// exceptionOf returns an error that the program has printed only since the strike. Unless the fault is itself an error,
// nothing less than an exception counts.
func exceptionOf(t, baseline *ledger.Trial) string {
	reaction := t.Reaction.Whole()
	usual := outputOf(baseline)
	if earlier, _, found := strings.Cut(outputOf(t), reaction); found {
		usual += earlier
	}
	exception, complaint := output.Errors(reaction, usual)
	if kind := t.FaultKind(); exception == "" && (kind.Error != "" || kind.Spoils() || t.Stall != nil) {
		return complaint
	}
	return exception
}

func outputOf(t *ledger.Trial) (text string) {
	for _, step := range slices.Sorted(maps.Keys(t.Output)) {
		text += string(*t.Output[step]) + "\n"
	}
	return text
}
