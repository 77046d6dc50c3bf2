package consumertest

import (
	"fmt"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/labs/evidence"
)

// summary returns the last line of a test in three parts. The line is true by itself: it names everything
// that limits the verdict.
func (s *session) summary() (verdict, headline, rest string) {
	baseline, faults := &s.trials[0].finding, s.trials[1:]
	count, tried := map[evidence.Outcome]int{}, 0
	for _, t := range faults {
		if t.tried() {
			tried++
		}
		if t.finding.Cause == eventRepeated.word && s.scenario.Test.Probe != probeSent {
			count[evidence.Once]++
		} else if !t.finding.Warning {
			count[t.finding.Outcome]++
		}
	}
	switch outcome := s.outcome(); {
	case outcome == assert.Violated:
		return "NOT SAFE: ", s.damage(count, tried), s.limits()
	case len(faults) == 0 && outcome == assert.Held:
		return "", "The baseline run worked; no fault was tried", "."
	case len(faults) == 0:
		return "INCONCLUSIVE: ", "no fault was tried, because the baseline run failed", ": " + strings.TrimSuffix(baseline.Reason, ".")
	case outcome == assert.Held:
		return report.Passing(s.partial()) + ": ", fmt.Sprintf("%d of %d faults left every message handled once", count[evidence.Once], tried), s.limits()
	}
	return "INCONCLUSIVE: ", fmt.Sprintf("%d faults left every message handled once", count[evidence.Once]), s.limits()
}

func (s *session) damage(count map[evidence.Outcome]int, tried int) string {
	effects := map[evidence.Outcome]string{evidence.Lost: "lost a message", evidence.Duplicated: "duplicated a message", evidence.Stuck: "left the program stuck"}
	var parts []string
	for _, o := range []evidence.Outcome{evidence.Lost, evidence.Duplicated, evidence.Stuck} {
		if count[o] > 0 {
			parts = append(parts, fmt.Sprintf("%d of %d faults %s", count[o], tried, effects[o]))
		}
	}
	switch f := s.trials[0].finding; {
	case parts != nil:
		return strings.Join(parts, ", ")
	case tried > 0:
		return fmt.Sprintf("by the end of %d faults, a message of the baseline run was %s: %s", tried, f.Outcome, f.Reason)
	default:
		return fmt.Sprintf("the baseline run %s without any fault: %s", effects[f.Outcome], f.Reason)
	}
}

// limits lists the warnings and the faults without a result.
func (s *session) limits() string {
	parts := []string{""}
	if s.Broker.Origin().Simulated() {
		parts[0] = " (simulated broker)"
	}
	var kinds []string
	names := map[string][]string{}
	for _, t := range s.trials {
		kind := ""
		switch f := t.finding; {
		case f.Required:
			parts = append(parts, f.Fault+" were not tried: "+f.Reason)
		case f.Tolerated != "":
			kind = fmt.Sprintf("a message was %s (tolerated by %s)", f.Outcome, f.Tolerated)
		case f.Warning && f.Cause == eventRepeated.word:
			kind = "warning, an event was repeated"
		case f.Warning:
			kind = fmt.Sprintf("warning, a message was %s (--stop group makes this count)", f.Outcome)
		case f.Outcome == evidence.NotReached:
			kind = string(f.Outcome)
		case f.Outcome == evidence.NotTried, f.Outcome == evidence.Inconclusive:
			kind = fmt.Sprintf("%s (%s)", f.Outcome, f.Reason)
		}
		if names[kind] = append(names[kind], t.Name); kind != "" && len(names[kind]) == 1 {
			kinds = append(kinds, kind)
		}
	}
	for _, kind := range kinds {
		part := fmt.Sprintf(`%s: "%s"`, kind, names[kind][0])
		if more := len(names[kind]) - 1; more > 0 {
			part += fmt.Sprintf(" and %d more", more)
		}
		parts = append(parts, part)
	}
	if s.waited > 0 && s.blocked == "" {
		parts = append(parts, fmt.Sprintf("waited %.1f s for late work (--settle)", s.waited.Seconds()))
	}
	return strings.Join(parts, "; ")
}
