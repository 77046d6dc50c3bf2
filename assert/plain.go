package assert

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// sentences says in plain words what became of each piece of work that was not
// done exactly once, and why where the log tells. What an assertion has predicted
// is told as such.
func (j *judge) sentences(predicted bool) []string {
	if j.closed != nil {
		return nil
	}
	lost, doubled, phantom, dead, prefix := "was LOST", "was done %d TIMES", "is a PHANTOM", "is a DEAD LETTER", ""
	if predicted {
		lost, doubled, phantom, dead, prefix = "is lost", "is done %d times", "is a phantom", "is a dead letter", "as predicted: "
	}
	var out []string
	for _, e := range j.book {
		text, why := "", ""
		switch {
		case slices.Contains(j.balance.Lost, e.Key):
			text, why = lost, j.whyLost(e.Key)
		case slices.Contains(j.balance.Doubled, e.Key):
			text, why = fmt.Sprintf(doubled, max(e.Rows, e.Effects)), j.whyDoubled(e)
		case slices.Contains(j.balance.Phantom, e.Key):
			text, why = phantom, "it has a row, and no producer got it confirmed"
			if e.undone {
				why = "its producer took its own order back after the send"
			}
		case slices.Contains(j.balance.Dead, e.Key):
			text, why = dead, "it ended every consumer that took it"
			if n := j.failures(e.Key); n > 0 {
				why = fmt.Sprintf("its handler failed %d times", n)
			}
		case e.Queued:
			text = "still waits on the broker"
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

// handled are the lines of consumers about a piece of work, in the order of time.
func (j *judge) handled(key string) []evidence.LogLine {
	return slices.DeleteFunc(slices.Clone(j.own), func(l evidence.LogLine) bool { return l.Prefix != "consumer" || j.about(l) != key })
}

func (j *judge) whyLost(key string) string {
	lines, ackFirst := j.handled(key), false
	has := func(status string) bool {
		return slices.ContainsFunc(lines, func(l evidence.LogLine) bool { return l.Get("status") == status })
	}
	for _, l := range lines {
		s, _ := j.scenario.Step(l.Step)
		ackFirst = ackFirst || labs.Designs()[j.scenario.ConsumerOf(s).Design].AcksFirst()
	}
	switch {
	case len(lines) == 0:
		return "no consumer ever saw it"
	case has("acknowledged") && j.again[place(lines[len(lines)-2])]:
		return "killed, and taken for done when it came again"
	case has("acknowledged"):
		return "acknowledged before its work was done"
	case ackFirst:
		return "acknowledged before its row was written"
	case has("duplicate_skipped"):
		return "its marker outlived the crash, its row did not, and the redelivery was taken for a duplicate"
	case has("redelivered_skipped"):
		return "skipped because the broker had marked it as redelivered, though its row was never written"
	case has("business_failed"):
		return "its handler failed, and it was not given back"
	}
	return ""
}

func (j *judge) failures(key string) (n int) {
	for _, l := range j.handled(key) {
		if l.Get("status") == "business_failed" {
			n++
		}
	}
	return n
}

func (j *judge) whyDoubled(e Entry) string {
	if e.Effects > e.Rows {
		return "its effect is outside the database, which cannot take it back"
	}
	var steps []string
	for _, l := range j.handled(e.Key) {
		if l.Get("status") == "business_committed" {
			steps = append(steps, l.Step)
		}
	}
	if len(steps) < 2 {
		return ""
	}
	return "its row was written by " + strings.Join(steps, " and again by ")
}
