package blame

import (
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/steps"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
)

// family names the cause. A missing duplicate check shows under several names, and so does an early ack.
func (q *inquiry) family() string {
	idleOutage := q.kind.WhenIdle && q.kind.Error != ""
	switch {
	case q.trial.Fault.Name != q.finding.Fault: // an observation is made only once
		return q.finding.Fault
	case q.causeIs("raced") && slices.ContainsFunc(q.One, q.isRepeatedCall):
		return evidence.FamilyRacedCall
	case q.causeIs("uncommitted", "raced", "overran", "copied"):
		return "redone"
	case q.causeIs("not-consuming") && q.trial.StartedInOutage: // the start needs a fix of its own
		return "failed-start"
	case q.causeIs("not-shown") && idleOutage: // the write has met a connection that the outage has broken
		return "error-swallowed"
	case q.causeIs("committed-early", "timer-commit"):
		return "acked-early"
	case q.causeIs("error-swallowed", "acked-at-stop", "acked-undone") && q.acksFirst():
		return "acked-early"
	}
	return q.finding.Cause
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
		"overflowed",
	)
}

// impliedStep returns the step that the cause itself points to, wherever the fault has struck, or nil.
func (q *inquiry) impliedStep() *evidence.Step {
	switch missing := q.steps.Missing(); {
	case q.stalledAtAck():
		return step(q.Only(moment.Moment.Settles), evidence.RoleFailed)
	case q.causeIs("never-returned") && q.victim.Work.Concluded:
		return statement(q.choreBeforeWork(), evidence.RoleDone)
	case q.causeIs("transient-event"):
		return step(q.publish(), evidence.RoleDone)
	case q.causeIs("loop-ended", "lost-with-poison") && missing != nil:
		return q.missing(missing[0])
	}
	return nil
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
	if !q.causeIs("skipped", "not-shown") || q.steps.Missing() != nil {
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
	for _, d := range slices.Concat(q.victim.Differences, q.trial.Totals) {
		extra := d.Surplus && d.Whole
		if !extra && d.StatedBy(q.finding) {
			destinations = append(destinations, d.Event())
		}
	}
	return q.Only(func(m moment.Moment) bool {
		goesThere := func(to string) bool { return beginsWith(to, moment.General(m.Target)) }
		return m.Verb == moment.Publish && slices.ContainsFunc(destinations, goesThere)
	})
}
