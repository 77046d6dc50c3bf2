package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Each trial has had its own world, and has been compared with a run without its fault.

var (
	eventChanged = &cause{
		word:    "event-changed",
		outcome: evidence.Lost,
		reason:  "%s",
		advice:  "store the event together with the work, and publish the stored event when the message comes again",
	}
	eventAdded  = &cause{word: eventChanged.word, outcome: evidence.Duplicated, reason: "%s", advice: eventChanged.advice}
	bookkeeping = &cause{word: "bookkeeping", outcome: evidence.Duplicated, reason: "%s"}

	neverCommitted = &cause{
		word:    "never-committed",
		outcome: evidence.Lost,
		reason:  "reported as done, but its step %s was neither committed nor rolled back when the program had come to rest",
		advice:  "commit that transaction before the message counts as done; a step after the last commit begins a new transaction",
	}
	neverAcknowledged = &cause{
		word:    "never-acknowledged",
		outcome: evidence.Stuck,
		reason:  "its work is done, but %s",
		advice:  "acknowledge or delete each job after its work, with the names by which it was fetched, and check the queue's answer",
	}
)

// checkEvents is Events.Check. An event is missing only if the reference has it.
func (v *view) checkEvents(m *history.Message) (missing, repeated string) {
	missing, repeated = v.Profile.Events.Check(m)
	if isMoved(m) {
		return missing, repeated
	}
	if i := slices.IndexFunc(m.Differences, lacksEvent); i >= 0 {
		return cmp.Or(missing, m.Differences[i].Event()), repeated
	}
	return "", repeated
}

func lacksEvent(d history.Difference) bool { return d.Event() != "" && d.Whole && !d.Surplus }

// judgeExperiment makes sure that each difference has its finding, and takes back a failure that has not come again.
func (v *view) judgeExperiment(f *finding) {
	if !v.isProbe() {
		v.reportUnexplained(f)
	}
	if !f.Fails() {
		return
	}
	if v.isBaseline() {
		v.explainBatch(f)
	}
	f.Provisional = v.trial.Compared().Unconfirmed
	if v.trial.Compared().Sporadic {
		f.Reason = fmt.Sprintf("%s once, but not when the fault was repeated: %s", f.Outcome, f.Reason)
		f.Outcome, f.Warning = evidence.Inconclusive, !v.Setup.Replay
	}
}

// reportUnexplained reports the differences of an experiment until its finding shows a defect.
func (v *view) reportUnexplained(f *finding) {
	for _, m := range slices.Concat(v.earlier, v.own) {
		for _, d := range m.Differences {
			if f.Defective() || f.Outcome == evidence.Inconclusive {
				return
			}
			v.report(f, v.trial, whyDifferent(d).stating(d))
		}
	}
	// --allow names a kind of harm, so it must not cover another. A number, such as a balance, may only follow from a duplicate.
	for _, d := range v.trial.Compared().Further {
		if f.Tolerated == "--allow" && d.Replaced && !d.Surplus {
			v.report(f, v.trial, rewritten.saying("its work was done again, and has replaced a value: %s").stating(d))
		}
	}
}

// explainBatch names the race that has made the baseline run fail, if the steps show one.
func (v *view) explainBatch(f *finding) {
	totals := v.trial.Totals
	if _, raced := v.experiment.Race(v.Profile); raced {
		d := overwritten.stating(slices.DeleteFunc(slices.Clone(totals), func(d history.Difference) bool { return d.Got == "" })...)
		f.Outcome, f.Cause, f.About, f.advice = d.outcome, d.word, &d.about, advice{usual: d.advice}
		f.Reason = strings.TrimSuffix("two handlers have read and updated the same table at once: "+d.detail, ": ")
	} else if totals != nil { // a race, a batch and handlers that wait for each other need different cures
		f.advice = advice{ignorable: f.advice.ignorable}
	}
}

// unaffordable returns the findings of a test that has had too little time, or too few messages.
func unaffordable(h *history.History) (findings []evidence.Finding) {
	if slices.ContainsFunc(h.Trials, func(t history.Trial) bool { return t.Point > 0 && t.NotTried == history.LeftOutByBudget }) {
		findings = append(findings, requiredGap(topicEndedEarly, "the first crashes", "--budget ended before mqlab had tried a crash at every step; raise it"))
	}
	const inTurn = 2 // the messages of the baseline run before its batch
	hasBatch := len(h.Messages) > inTurn && h.Messages[inTurn].Trial == 0
	if h.State.Supply > 0 && !hasBatch {
		findings = append(findings, evidence.Finding{Fault: "batches and races between messages", Outcome: evidence.NotTried, Reason: history.NeedsMessages})
	}
	return findings
}
