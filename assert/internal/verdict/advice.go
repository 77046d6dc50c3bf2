package verdict

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// fitAdvice replaces the usual advice of each cause if the program's steps call for another, or already follow it.
func fitAdvice(h *history.History, findings []evidence.Finding) {
	table, check := units.Outbox(h.Profile.One), adviceOnCheck(h, findings)
	for i := range findings {
		f, trial := &findings[i], h.Exposing(findings, i)
		if trial < 0 || !f.Outcome.Failed() {
			continue
		}
		advice, flags, ignorable := strings.Cut("; "+f.Advice, orIgnore)
		switch advice = strings.TrimPrefix(advice, "; "); {
		case f.Cause == eventLost.word && table != "" && strings.Contains(advice, "an outbox"):
			advice = adviceOnOutbox(&h.Trials[trial], &h.Profile, table)
		case check != "" && (advice == redone.advice || advice == keyOfRequest):
			advice = check
		default:
			advice = remedyFor(h, trial, f).fit(f.Cause, advice)
		}
		f.Advice = advice
		if ignorable {
			f.Advice = strings.TrimPrefix(advice+orIgnore+flags, "; ")
		}
	}
}

// adviceOnOutbox blames the relay if the fault has struck there, and the handler if it fills the outbox apart from its work.
func adviceOnOutbox(t *history.Trial, p *history.Profile, table string) string {
	relay := "remove or mark a row of " + table + " only after the broker has confirmed its event, and keep the row after an error"
	handler := "insert the row into " + table + " in the same transaction as the change that calls for the event"
	next, exact := t.Next()
	like := slices.IndexFunc(p.One, func(m moment.Moment) bool { return !m.Background && units.Kind(m) == units.Kind(next) })
	operation := strings.ToLower(next.Operation)
	fills := strings.Contains(operation, "insert into "+table)
	switch {
	case next.Verb == moment.Publish, t.FaultKind().Hazard == fault.Connection, exact && like >= 0 && p.One[like].Relayed:
		return relay
	case !fills && slices.Contains(strings.Fields(operation), table):
		return relay
	case fills && !sharesTransaction(p.One, table):
		return handler
	}
	return ""
}

// sharesTransaction reports whether each insert into a table has another change in its transaction.
func sharesTransaction(one moment.Line, table string) bool {
	for _, unit := range units.Of(one) {
		inserts, others := false, false
		for _, m := range unit.Moments {
			verb, name := units.Table(m)
			inserts = inserts || verb == "INSERT" && name == table
			others = others || m.Changes() && name != table && !m.Commits()
		}
		if inserts && !others {
			return false
		}
	}
	return true
}

// adviceOnCheck returns the advice for a duplicate if the program seems to have a duplicate check, and otherwise "".
func adviceOnCheck(h *history.History, findings []evidence.Finding) string {
	for i, t := range h.Trials {
		lastWriteDone := t.Kind == fault.Kill.ID && t.Fault.Messages <= 1 && t.Before != nil && t.Before.Verb == moment.Ack
		cameAgain := slices.ContainsFunc(h.Messages, func(m history.Message) bool { return m.Trial == i && m.Redelivered && m.Work.Began != "" })
		if lastWriteDone && cameAgain && findings[i].Outcome == evidence.Once && finishes(h.Profile.One) {
			return "the program recognizes a finished message after a crash just before the ack, but not after this fault; " +
				"record the message in the same atomic step as the work, or make the work idempotent"
		}
	}
	return ""
}

// finishes reports whether a path has a single ack, and all of the handler's changes before it.
func finishes(one moment.Line) bool {
	ack := one.Index(moment.Ack)
	later := func(m moment.Moment) bool { return m.Verb == moment.Ack || m.Changes() && !m.Relayed }
	return ack >= 0 && !slices.ContainsFunc(one[ack+1:], later)
}
