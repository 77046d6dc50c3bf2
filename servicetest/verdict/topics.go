package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// The headings of the manual's page "Why not SAFE?". Each hazard that can be a condition has one more.
const (
	topicLeftOut     = "Faults left out"
	topicTolerated   = "Failures tolerated"
	topicReached     = "Work on a reached server"
	topicMessages    = "More messages needed"
	topicUncompared  = "Not compared"
	topicUnseenStep  = "Step not visible"
	topicDifferent   = "Different after the faults"
	topicUndecided   = "Undecided"
	topicUntried     = "Fault not tried"
	topicMissed      = "Work missed"
	topicUnfed       = "Subscription without a message"
	topicUntested    = "Samples not tested"
	topicBaseline    = "Baseline run failed"
	topicEndedEarly  = "Ended early"
	topicNoStrike    = "No fault has struck"
	topicBlind       = "Writes not seen"
	topicOtherBroker = "Second broker"
	topicEvents      = "Events not checked"
	topicOffsets     = "Offsets not checked"
	topicLease       = "Lease not outlasted"
	topicUnread      = "Store not read"
	topicUnknownFate = "Fate unknown"
)

// Topics returns the entries of that page which say why a test is not plainly SAFE. It returns none for NOT SAFE.
func Topics(h *history.History, findings []evidence.Finding) (topics []string) {
	switch Of(findings) {
	case assert.Inconclusive:
		for i, f := range findings {
			if assert.OutcomeOf(&f) == assert.Inconclusive {
				topics = with(topics, whyInconclusive(h, i, &f))
			}
		}
	case assert.Held:
		if h.Course.Stage != history.Baseline { // a dry run has no verdict
			topics = append(whyPassed(h, findings), conditionTopics(findings)...)
		}
	}
	return topics
}

func whyInconclusive(h *history.History, index int, f *evidence.Finding) string {
	switch c := &h.Course; {
	case f.Topic != "":
		return f.Topic
	case c.Interrupted:
		return topicEndedEarly
	case index == 0:
		return topicBaseline
	case c.Obstacle != "", f.Required:
		return topicEndedEarly
	}
	return topicUnknownFate
}

func whyPassed(h *history.History, findings []evidence.Finding) (topics []string) {
	o := OmissionsOf(h, findings)
	add := func(applies bool, topic string) {
		if applies {
			topics = with(topics, topic)
		}
	}
	add(leavesOut(h), topicLeftOut)
	add(o.Reached != nil, topicReached)
	for _, f := range findings {
		add(f.Tolerated != "", topicTolerated)
		if f.Outcome == evidence.NotTried && slices.Contains(o.Untried, f.Fault) {
			add(f.Reason == history.NeedsMessages, topicMessages)
			add(f.Reason != history.NeedsMessages, topicUntried)
		}
	}
	for _, gap := range h.State.Gaps {
		if slices.Contains(o.Uncompared, gap.Place) {
			add(gap.Step == "", topicUncompared)
			add(gap.Step != "", topicUnseenStep)
		}
	}
	add(o.Different != nil, topicDifferent)
	add(o.Undecided != nil, topicUndecided)
	add(o.Missed != nil, topicMissed)
	add(o.Unfed != nil, topicUnfed)
	add(o.Untested != nil, topicUntested)
	return topics
}

func conditionTopics(findings []evidence.Finding) (topics []string) {
	for _, f := range findings {
		if f.Condition != "" {
			topics = with(topics, conditionTopic(&f))
		}
	}
	return topics
}

// conditionTopic names the hazard of a condition. Under any other hazard that always counts than a crash, only a message
// that the program has given up can be a condition.
func conditionTopic(f *evidence.Finding) string {
	hazard := fault.Hazard(f.Hazard)
	if hazard.Condition() == "" && f.How != string(fault.LateRestart.ID) {
		hazard = fault.Errors
	}
	return "Condition: " + string(hazard)
}
