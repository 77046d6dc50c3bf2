package assert

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
)

// truncated describes how the log of a finished step is incomplete, or returns "". Missing lines
// would count as events that never happened. Lines after the final status are harmless and count
// normally.
func (j *judge) truncated(s scenario.Step, r evidence.StepRecord) string {
	if s.RoleName() == "" || r.Exit == nil {
		return "" // no log, or still running
	}
	log, ok := j.run.Step(s.Name)
	if !ok {
		return s.Name + " ran, but its log is missing"
	}
	if *r.Exit == 0 {
		// The final status of each role after a normal exit. Setup may log nothing.
		word := map[string]string{
			scenario.RoleProducer:  "done",
			scenario.RoleRelay:     "done",
			scenario.RoleReconcile: "done",
			scenario.RoleConsumer:  "done",
			scenario.RoleArchive:   "archived",
			scenario.RoleRedrive:   "done",
			scenario.RoleOutput:    "done",
			scenario.RoleInspectDB: "snapshot",
			scenario.RoleTools:     "done",
		}[s.LoggedRole()]
		if word != "" && !logged(log, word) {
			return fmt.Sprintf("%s ended with exit 0, but its log does not end with %s: the log is truncated", s.Name, word)
		}
		return ""
	}
	for _, f := range j.run.Record.Faults {
		halted := f.Step == s.Name && f.Struck != 0 && f.Kind == scenario.KindHalt
		switch {
		case !halted:
		case f.How == scenario.HowExit && !logged(log, "crash_injected"):
			return fmt.Sprintf("the halt of %s struck, but its log does not end with crash_injected: the log is truncated", s.Name)
		case !log.Wrote():
			return fmt.Sprintf("the halt of %s struck, but its log has no structured line: the log is truncated", s.Name)
		}
	}
	return ""
}

func logged(log evidence.StepLog, word string) bool {
	return slices.ContainsFunc(log.Lines, func(l evidence.LogLine) bool { return l.Get("status") == word })
}
