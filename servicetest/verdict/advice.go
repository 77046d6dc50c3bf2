package verdict

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

// advice says how to change the program.
type advice struct {
	usual     string // for any program
	remedy    remedyKind
	ignorable []string // the places that the user may exempt instead
}

// withFlags returns a text of the advice, followed by the flags that would exempt its places.
func (a advice) withFlags(text string) string {
	if a.ignorable == nil {
		return text
	}
	var flags []string
	for _, place := range a.ignorable {
		flags = append(flags, "--ignore", place)
	}
	if text != "" {
		text += "; "
	}
	return text + "if such a difference is harmless, add " + source.Shell(flags...)
}

// fitAdvice returns the findings with their advice. It replaces the usual advice of a cause if the program's steps call
// for another, or already follow it.
func (t Test) fitAdvice(findings []finding) []evidence.Finding {
	all := published(findings)
	table, checks := units.Outbox(t.Profile.One), t.hasDuplicateCheck(findings)
	for i := range all {
		f, a := &findings[i], findings[i].advice
		var text string
		switch {
		case f.experiment == nil, !f.Outcome.Failed():
			text = a.usual
		case t.State.ErasedAtStart(&f.Finding):
			text = "do not drop or empty the data when the program starts; then test again, because this loss hides any other"
		case t.settingFor(f) != "":
			text = t.settingFor(f)
		case a.remedy.proposesOutbox() && table != "":
			text = adviceOnOutbox(&f.experiment.Trial, t.Profile, table)
		case a.remedy == checkDuplicates && checks:
			text = "the program recognizes a finished message after a crash just before the ack, but not after this fault; " +
				"record the message in the same atomic step as the work, or make the work idempotent"
		case f.Cause == neverReturned.word && wasStillKept(findings, f.experiment.Trial.Point):
			text = "remove or acknowledge a job only after its work is committed"
		case a.remedy == asItIs:
			text = a.usual
		default:
			text = t.remedyFor(f).fit(a)
		}
		all[i].Advice = a.withFlags(text)
	}
	return all
}

// wasStillKept reports whether a crash before a point of the path has been harmless.
func wasStillKept(findings []finding, point int) bool {
	return slices.ContainsFunc(findings, func(f finding) bool {
		return f.Outcome == evidence.Once && f.experiment.Trial.Point > 0 && f.experiment.Trial.Point < point
	})
}

// adviseOnWorkers names the platform's setting if only a signal to the child processes causes an outcome.
func adviseOnWorkers(h *history.History, findings []finding) {
	for i, f := range findings {
		if h.Trials[i].FaultKind() != fault.TermGroup || !f.Outcome.Failed() {
			continue
		}
		atAnyShutdown := func(o finding) bool { return o.Hazard == string(fault.Shutdown) && o.Outcome == f.Outcome }
		if !slices.ContainsFunc(findings, atAnyShutdown) {
			findings[i].advice = advice{usual: childStopped.advice}
		}
	}
}

// adviceOnOutbox blames the relay if the fault has struck there, and the handler if it fills the outbox apart from its work.
func adviceOnOutbox(t *history.Trial, p *history.Profile, table string) string {
	relay := "remove or mark a row of " + table + " only after the broker has confirmed its event, and keep the row after an error"
	handler := "insert the row into " + table + " in the same transaction as the change that calls for the event"
	next, _ := t.Next()
	operation := strings.ToLower(next.Operation)
	switch {
	case next.Verb == moment.Publish, t.FaultKind().Hazard == fault.Connection, struckRelay(t, p.One):
		return relay
	case strings.Contains(operation, "insert into "+table):
		if sharesTransaction(p.One, table) {
			return ""
		}
		return handler
	case slices.Contains(strings.Fields(operation), table):
		return relay
	}
	return ""
}

// struckRelay reports whether a fault has preceded a step that the relay of an outbox makes.
func struckRelay(t *history.Trial, one moment.Line) bool {
	next, exact := t.Next()
	for _, m := range one {
		if !m.Background && units.Kind(m) == units.Kind(next) {
			return exact && m.Relayed
		}
	}
	return false
}

// sharesTransaction reports whether each insert into a table has another change in its transaction.
func sharesTransaction(one moment.Line, table string) bool {
	for _, unit := range units.Of(one) {
		inserts, others := false, false
		for _, m := range unit.Moments {
			switch verb, name := units.Table(m); {
			case name == table:
				inserts = inserts || verb == "INSERT"
			case m.Changes() && !m.Commits():
				others = true
			}
		}
		if inserts && !others {
			return false
		}
	}
	return true
}

// hasDuplicateCheck reports whether the program has recognized a finished message that came again after a crash.
func (t Test) hasDuplicateCheck(findings []finding) bool {
	cameAgain := func(m history.Message) bool { return m.Redelivered && m.Work.Began != "" }
	return finishes(t.Profile.One) && slices.ContainsFunc(findings, func(f finding) bool {
		e := f.experiment
		return f.Outcome == evidence.Once && crashedBeforeAck(&e.Trial) && slices.ContainsFunc(e.Messages, cameAgain)
	})
}

// crashedBeforeAck reports whether a trial has killed the program just before the ack of its only message.
func crashedBeforeAck(t *history.Trial) bool {
	if t.Kind != fault.Kill.ID || t.Fault.Messages > 1 {
		return false
	}
	return t.Before != nil && t.Before.Verb == moment.Ack
}

// finishes reports whether a path has a single ack, and all of the handler's changes before it.
func finishes(one moment.Line) bool {
	ack := one.Index(moment.Ack)
	if ack < 0 || one[ack+1:].Index(moment.Ack) >= 0 {
		return false
	}
	return !slices.ContainsFunc(one[ack+1:], func(m moment.Moment) bool { return m.Changes() && !m.Relayed })
}
