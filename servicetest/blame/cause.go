package blame

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/scenario/fault"
)

// family names the cause. A missing duplicate check shows under several names, and so does an early ack.
func (q *inquiry) family() string {
	f := q.finding
	if q.trial.Fault.Name != f.Fault { // an observation is made only once
		return f.Fault
	}
	switch f.Cause {
	case "raced":
		if slices.ContainsFunc(q.One, q.isRepeatedCall) {
			return evidence.FamilyRacedCall
		}
		return "redone"
	case "uncommitted", "overran", "copied":
		return "redone"
	case "not-consuming":
		if q.trial.StartedInOutage { // the start needs a fix of its own
			return "failed-start"
		}
		if q.kind == fault.Cancel { // a client does not report that as a broken connection
			return "cancelled"
		}
	case "not-shown":
		if q.kind.WhenIdle && q.kind.Error != "" { // the write has met a connection that the outage has broken
			return "error-swallowed"
		}
	case "committed-early", "timer-commit":
		return "acked-early"
	case "error-swallowed", "acked-at-stop", "acked-undone":
		if q.acksFirst() {
			return "acked-early"
		}
	}
	return f.Cause
}

// acksFirst reports whether the program settles a message before it has done anything.
func (q *inquiry) acksFirst() bool {
	first := slices.IndexFunc(q.One, steps.Lasts)
	return first >= 0 && q.Only(moment.Moment.Settles) == first
}

// outsideThePath reports whether the cause is a setting, or code that only a fault makes run. The step at which the
// fault happened to strike would then be a wrong line.
func (q *inquiry) outsideThePath() bool {
	if q.causeIs("rejected", "misrouted", "given-up", "hangs", "broker-objects") {
		return q.kind.Error == "" // after an error, the step that has failed leads to the code that handles it
	}
	return q.causeIs(
		"auto-ack", "queue-deleted", "dropped", "delivery-limit", "unsubscribed", "starts-at-latest", "passed-over",
		"offset-too-high", "offset-too-low", "mixed-filters", "child-stopped", "never-returned", "parked", "not-consuming",
		"overflowed", "never-committed", "never-acknowledged",
	)
}

// impliedStep returns the step that the cause itself points to, wherever the fault has struck, or nil.
func (q *inquiry) impliedStep() *evidence.BlamedStep {
	if q.stalledAtAck() {
		return step(q.Only(moment.Moment.Settles), evidence.RoleFailed)
	}
	switch q.finding.Cause {
	case "never-returned":
		if q.victim.Work.Concluded {
			return statement(q.choreBeforeWork(), evidence.RoleDone)
		}
	case "never-committed":
		return statement(q.uncommitted(), evidence.RoleSent)
	case "transient-event":
		return step(q.publish(), evidence.RoleDone)
	case "loop-ended", "lost-with-poison":
		if missing := q.steps.Missing(); missing != nil {
			return q.missing(missing[0])
		}
	}
	return nil
}

// uncommitted returns the position of the last change that can be the victim's uncommitted step, or none. A publish
// has no position before its commit.
func (q *inquiry) uncommitted() int {
	open := q.victim.Uncommitted
	for i, m := range slices.Backward(q.One) {
		onServer := m.InTransaction && m.Operation == open.Step || m.Redis && strings.HasPrefix(moment.General(m.Text), open.Step)
		inSQLite := m.Provisional && m.Database() == open.Place
		if onServer || inSQLite {
			return i
		}
	}
	return none
}

// stalledAtAck reports whether the program has stalled after the broker refused its ack or its commit.
func (q *inquiry) stalledAtAck() bool {
	if q.trial.Stall == nil {
		return false
	}
	return q.kind == fault.RefuseCommit || q.trial.Stall.StaleTag()
}

// choreBeforeWork returns the last request by which a worker changes its job queue before the first work, or none.
func (q *inquiry) choreBeforeWork() int {
	for i, m := range slices.Backward(q.One[:max(0, slices.IndexFunc(q.One, steps.Lasts))]) {
		if m.Chore && !m.Reads && !m.Background {
			return i
		}
	}
	return none
}

// failedBatch returns the position of the write for several messages that should have stored a lost message after the fault.
func (q *inquiry) failedBatch() int {
	if !q.causeIs("skipped", "not-shown") {
		return none
	}
	if q.steps.Missing() != nil { // a step that was left out explains the loss better
		return none
	}
	for _, s := range q.steps.Own {
		if s.AfterFault && s.Works() && len(s.Messages) > 1 {
			return q.Head(s.At)
		}
	}
	return none
}

// publish returns the position of the publish whose event the finding is about.
func (q *inquiry) publish() int {
	var destinations []string
	if q.about.Event != "" {
		destinations = append(destinations, q.about.Event)
	}
	for _, d := range q.statedDifferences() {
		if extra := d.Surplus && d.Whole; !extra {
			destinations = append(destinations, d.Event())
		}
	}
	return q.publishTo(func(target string) bool {
		return slices.ContainsFunc(destinations, func(to string) bool { return beginsWith(to, moment.General(target)) })
	})
}

// publishTo returns the position of the publish whose target matches, or none.
func (q *inquiry) publishTo(matches func(target string) bool) int {
	return q.Only(func(m moment.Moment) bool { return m.Verb == moment.Publish && matches(m.Target) })
}
