package assert

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// cut says what the log of a step that has ended lacks: what is missing in it
// would be counted as never having happened. A line behind the end word does no
// harm: it is counted like any other.
func (j *judge) cut(s labs.Step, r evidence.StepRecord) string {
	if s.RoleName() == "" || r.Exit == nil {
		return "" // it has no log, or still writes it
	}
	log, ok := j.run.Step(s.Name)
	if !ok {
		return s.Name + " ran, but its log is missing"
	}
	if *r.Exit == 0 {
		// The last word of a role that ended in order. A setup need not say anything.
		word := map[string]string{labs.RoleProducer: "done", labs.RoleRelay: "done", labs.RoleReconcile: "done", labs.RoleConsumer: "done", labs.RoleArchive: "archived", labs.RoleRedrive: "done", labs.RoleOutput: "done", labs.RoleInspectDB: "snapshot", labs.RoleTools: "done"}[s.LoggedRole()]
		if word != "" && !logged(log, word) {
			return fmt.Sprintf("%s ended with exit 0, but its log does not end with %s: it was cut", s.Name, word)
		}
		return ""
	}
	for _, f := range j.run.Record.Faults {
		switch {
		case f.Step != s.Name || f.Struck == 0 || f.Kind != labs.KindHalt:
		case f.How == labs.HowExit && !logged(log, "crash_injected"):
			return fmt.Sprintf("the halt of %s struck, but its log does not end with crash_injected: it was cut", s.Name)
		case !log.Wrote():
			return fmt.Sprintf("the halt of %s struck, but its log has no structured line: it was cut", s.Name)
		}
	}
	return ""
}

func logged(log evidence.StepLog, word string) bool {
	return slices.ContainsFunc(log.Lines, func(l evidence.LogLine) bool { return l.Get("status") == word })
}
