package testreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/labs/evidence"
)

// partial reports whether the user's choice rules out the word SAFE.
func (t *Test) partial() bool {
	tolerated := func(f evidence.Finding) bool { return f.Tolerated != "" }
	return len(t.History.Setup.Choice.Only) > 0 || slices.ContainsFunc(t.Findings, tolerated)
}

// summary returns the last line of a test in three parts. The line is true by itself: it names
// everything that limits the verdict.
func (t *Test) summary() (verdict, headline, rest string) {
	baseline, faults := t.Findings[0], t.Findings[1:]
	count, tried := map[evidence.Outcome]int{}, 0
	for _, f := range faults {
		if f.Outcome != evidence.NotTried && f.Outcome != evidence.NotReached {
			tried++
		}
		if f.Cause == assert.CauseEventRepeated && !t.History.Setup.CountsEvents() {
			count[evidence.Once]++
		} else if !f.Warning {
			count[f.Outcome]++
		}
	}
	const harmless = "faults left every message handled once"
	switch outcome := assert.Verdict(t.Findings); {
	case outcome == assert.Violated:
		return "NOT SAFE: ", damage(baseline, count, tried), t.limits()
	case len(faults) == 0 && outcome == assert.Held:
		return "", "The baseline run worked; no fault was tried", "."
	case len(faults) == 0:
		return "INCONCLUSIVE: ", "no fault was tried, because the baseline run failed",
			": " + strings.TrimSuffix(baseline.Reason, ".")
	case outcome == assert.Held:
		return report.Passing(t.partial()) + ": ",
			fmt.Sprintf("%d of %d %s", count[evidence.Once], tried, harmless), t.limits()
	}
	return "INCONCLUSIVE: ", fmt.Sprintf("%d %s", count[evidence.Once], harmless), t.limits()
}

func damage(baseline evidence.Finding, count map[evidence.Outcome]int, tried int) string {
	effects := map[evidence.Outcome]string{
		evidence.Lost:       "lost a message",
		evidence.Duplicated: "duplicated a message",
		evidence.Stuck:      "left the program stuck",
	}
	var parts []string
	for _, o := range []evidence.Outcome{evidence.Lost, evidence.Duplicated, evidence.Stuck} {
		if count[o] > 0 {
			parts = append(parts, fmt.Sprintf("%d of %d faults %s", count[o], tried, effects[o]))
		}
	}
	switch f := baseline; {
	case parts != nil:
		return strings.Join(parts, ", ")
	case tried > 0:
		return fmt.Sprintf("by the end of %d faults, a message of the baseline run was %s: %s",
			tried, f.Outcome, f.Reason)
	default:
		return fmt.Sprintf("the baseline run %s without any fault: %s", effects[f.Outcome], f.Reason)
	}
}

// limits lists the warnings and the faults without a result.
func (t *Test) limits() string {
	parts := []string{""}
	if t.History.Setup.Broker.Simulated() {
		parts[0] = " (simulated broker)"
	}
	var limits []string
	faults := map[string][]string{}
	for _, f := range t.Findings {
		if f.Required {
			parts = append(parts, f.Fault+" were not tried: "+f.Reason)
		} else if limit := limitOf(f); limit != "" {
			if faults[limit] = append(faults[limit], f.Fault); len(faults[limit]) == 1 {
				limits = append(limits, limit)
			}
		}
	}
	for _, limit := range limits {
		part := fmt.Sprintf(`%s: "%s"`, limit, faults[limit][0])
		if more := len(faults[limit]) - 1; more > 0 {
			part += fmt.Sprintf(" and %d more", more)
		}
		parts = append(parts, part)
	}
	if c := t.History.Course; c.Waited > 0 && !c.Stuck {
		parts = append(parts, fmt.Sprintf("waited %.1f s for late work (--settle)", c.Waited.Seconds()))
	}
	return strings.Join(parts, "; ")
}

// limitOf returns how a finding limits the verdict, or "".
func limitOf(f evidence.Finding) string {
	switch {
	case f.Tolerated != "":
		return fmt.Sprintf("a message was %s (tolerated by %s)", f.Outcome, f.Tolerated)
	case f.Warning && f.Cause == assert.CauseEventRepeated:
		return "warning, an event was repeated"
	case f.Warning:
		return fmt.Sprintf("warning, a message was %s (--stop group makes this count)", f.Outcome)
	case f.Outcome == evidence.NotReached:
		return string(f.Outcome)
	case f.Outcome == evidence.NotTried, f.Outcome == evidence.Inconclusive:
		return fmt.Sprintf("%s (%s)", f.Outcome, f.Reason)
	}
	return ""
}
