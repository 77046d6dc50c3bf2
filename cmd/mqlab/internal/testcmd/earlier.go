package testcmd

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/servicetest/progress"
)

// earlierDefects are those of the last test in a folder. The next test begins with one fault for each.
type earlierDefects struct {
	note    func(format string, args ...any)
	faults  []string
	defects []report.Defect
}

// earlierDefects takes a missing or damaged report for none, because only the order of the faults depends on it.
func (a *Tester) earlierDefects(dir string) earlierDefects {
	e := earlierDefects{note: a.Note}
	d, err := report.LoadTest(dir)
	if err != nil {
		return e
	}
	for _, defect := range d.Defects(d.Test.Name) {
		if defect.Fails() {
			e.faults, e.defects = append(e.faults, cmp.Or(defect.ExposedBy, defect.Fault)), append(e.defects, defect)
		}
	}
	return e
}

// following adds a line for each earlier defect to a function that shows the progress.
func (e earlierDefects) following(show func(progress.Progress)) func(progress.Progress) {
	return func(p progress.Progress) {
		show(p)
		i := slices.IndexFunc(e.defects, func(d report.Defect) bool { return d.Fault == p.Finding.Fault })
		if p.Phase != progress.Injected || i < 0 {
			return
		}
		if state := stateOf(e.defects[i], &p.Finding); state != "" {
			e.note("%s: %s", state, e.defects[i].Brief())
		}
	}
}

// stateOf says what has become of a defect, now that its fault has run again. It returns "" if that proves nothing.
func stateOf(earlier report.Defect, now *evidence.Finding) string {
	switch {
	case now.Outcome == evidence.Once:
		return "cured"
	case !now.Fails():
		return ""
	case now.Outcome == earlier.Outcome:
		return "still there"
	}
	return "now " + string(now.Outcome) + " instead"
}
