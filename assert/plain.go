package assert

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
)

// sentences explains each unit of work that was not done exactly once, or only after a repair, with the cause if the logs
// show a cause. predicted means that an assertion expected this result.
func (j *judge) sentences(predicted bool) []string {
	lost, doubled, phantom, dead, prefix := "was LOST", "was done %d TIMES", "is a PHANTOM", "is a DEAD LETTER", ""
	if predicted {
		lost, doubled, phantom, dead, prefix = "is lost", "is done %d times", "is a phantom", "is a dead letter", "as predicted: "
	}
	var out []string
	for _, e := range j.entries {
		text, why := "", ""
		switch e.Fate {
		case Lost:
			text, why = lost, j.whyLost(e.Key)
		case Duplicated:
			text, why = fmt.Sprintf(doubled, max(e.Rows, e.Effects)), j.whyDuplicated(e)
		case Phantom:
			text, why = phantom, "a row exists, but no producer got a confirm"
			if e.rolledBack {
				why = "the producer rolled back the order after the send"
			}
		case Dead:
			text, why = dead, "every consumer that received the message crashed"
			if n := j.failures(e.Key); n > 0 {
				why = fmt.Sprintf("its handler failed %d times", n)
			}
		case Queued:
			text = "is still queued on the broker"
		case Once:
			if e.Repaired {
				out = append(out, e.Key+" was LOST, and then repaired: a comparison of the two databases found it missing, and sent it again")
			}
			continue
		default:
			continue
		}
		if why != "" {
			why = ": " + why
		}
		out = append(out, prefix+e.Key+" "+text+why)
	}
	return out
}

// handled returns the consumers' lines about a unit of work, sorted by time.
func (j *judge) handled(key string) []evidence.LogLine {
	return slices.DeleteFunc(slices.Clone(j.own), func(l evidence.LogLine) bool {
		return l.Prefix != "consumer" || l.Get(scenario.Builtin) != "" || j.about(l) != key
	})
}

func (j *judge) whyLost(key string) string {
	lines := j.handled(key)
	anyLine := func(is func(evidence.LogLine) bool) bool { return slices.ContainsFunc(lines, is) }
	has := func(status string) bool { return logged(evidence.StepLog{Lines: lines}, status) }
	crashed := anyLine(func(l evidence.LogLine) bool { return j.died(l.Step) })
	ackFirst := anyLine(func(l evidence.LogLine) bool {
		s, _ := j.scenario.Step(l.Step)
		return scenario.Designs()[j.scenario.ConsumerOf(s).Design].AcksFirst()
	})
	ackedAgain := has("acknowledged") && j.again[place(lines[max(0, len(lines)-2)])]
	switch {
	case len(lines) == 0:
		return "no consumer received the message"
	case ackedAgain && crashed:
		return "killed half-way; skipped as a duplicate on redelivery"
	case ackedAgain:
		return "acknowledged on redelivery, though its work was never done"
	case has("acknowledged"):
		return "acknowledged before its work was done"
	case ackFirst:
		return "acknowledged before its row was written"
	case has("duplicate_skipped"):
		return whySkipped(has("business_failed"), crashed && anyLine(func(l evidence.LogLine) bool { return j.again[place(l)] }))
	case has("redelivered_skipped"):
		return "skipped because of the broker's redelivered flag, though its row was never written"
	case has("business_failed"):
		return "the handler failed, and the message was not requeued"
	}
	return ""
}

// whySkipped explains why a message without a row had a marker.
func whySkipped(failed, crashed bool) string {
	switch {
	case failed:
		return "the handler failed and left its marker behind, so the redelivery was skipped as a duplicate"
	case crashed:
		return "the marker survived the crash but the row did not, so the redelivery was skipped as a duplicate"
	}
	return "skipped as a duplicate, though its row was never written"
}

func (j *judge) failures(key string) (n int) {
	for _, l := range j.handled(key) {
		if l.Get("status") == "business_failed" {
			n++
		}
	}
	return n
}

func (j *judge) whyDuplicated(e Entry) string {
	if e.Effects > e.Rows {
		return "the effect is outside the database and cannot be rolled back"
	}
	var steps []string
	for _, l := range j.handled(e.Key) {
		if l.Get("status") == "business_committed" {
			steps = append(steps, l.Step)
		}
	}
	switch {
	case len(steps) < 2:
		return ""
	case len(slices.Compact(slices.Clone(steps))) == 1:
		return steps[0] + " wrote a row for each delivery"
	}
	return "its row was written by " + strings.Join(steps, " and again by ")
}
