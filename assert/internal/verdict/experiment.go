package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
)

// In the sandbox, each trial has had its own world, and has been compared with a run without its fault.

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
)

// at returns the view of a trial's own world. In a test in place, all trials share one.
func (v *view) at(i int) *view {
	e := v.Trials[i].Experiment
	if e == nil {
		return v
	}
	own, h := *v, *v.History
	h.Profile.Unmarked = nil // the comparison covers these events
	own.History, own.experiment = &h, *e
	own.all = slices.Concat([]history.Counts{own.comparison(i)}, e.Shown[1:])
	own.times = own.all[v.probe]
	own.erased, own.repeated = make([][]*history.Message, len(h.Trials)), make([][]*history.Message, len(h.Trials))
	for _, m := range own.earlier() {
		if own.absent(m) {
			own.erased[i] = append(own.erased[i], m)
		} else if own.times[m.Number] > 1 {
			own.repeated[i] = append(own.repeated[i], m)
		}
	}
	var messages []history.Message
	for _, m := range v.own[i] {
		messages = append(messages, *m)
	}
	own.overtaken = own.overtakenIn(e.Order, messages)
	return &own
}

// earlier returns the messages that the program had finished before the fault of an experiment.
func (v *view) earlier() (messages []*history.Message) {
	for i := range v.experiment.Earlier {
		messages = append(messages, &v.experiment.Earlier[i])
	}
	return messages
}

// comparison returns how often the work of each message was done, according to its differences.
func (v *view) comparison(trial int) history.Counts {
	if saved := v.experiment.Shown[0]; saved != nil { // the differences of an earlier release do not say that
		return saved
	}
	counts := history.Counts{}
	for _, m := range slices.Concat(v.own[trial], v.earlier()) {
		counts[m.Number] = timesDone(m)
	}
	return counts
}

// timesDone is 0 if a part of a message's work is missing or wrong. Its events are judged apart; see checkEvents.
func timesDone(m *history.Message) int {
	if m.Undone {
		return 0
	}
	times := 1
	for _, d := range m.Differences {
		if d.Event() != "" {
			continue
		}
		if !d.Surplus {
			return 0
		}
		times = max(times, d.Times)
	}
	return times
}

// checkEvents is Events.Check. In an experiment, an event is missing only if the reference has it.
func (v *view) checkEvents(m *history.Message) (missing, repeated string) {
	missing, repeated = v.Profile.Events.Check(m)
	if !v.compared || isMoved(m) {
		return missing, repeated
	}
	if i := slices.IndexFunc(m.Differences, lacksEvent); i >= 0 {
		return cmp.Or(missing, m.Differences[i].Event()), repeated
	}
	return "", repeated
}

func lacksEvent(d history.Difference) bool { return d.Event() != "" && d.Whole && !d.Surplus }

// judgeExperiment makes sure that each difference has its finding, and takes back a failure that has not come again.
func (v *view) judgeExperiment(f *finding, i int) {
	if v.readsState() {
		v.reportUnexplained(f, i)
	}
	if !f.Fails() {
		return
	}
	if i == 0 {
		v.explainBatch(f)
	}
	if v.experiment.Sporadic {
		f.Reason = fmt.Sprintf("%s once, but not when the fault was repeated: %s", f.Outcome, f.Reason)
		f.Outcome, f.Warning = evidence.Inconclusive, !v.Setup.Replay
	}
}

// reportUnexplained reports the differences of an experiment until its finding shows a defect.
func (v *view) reportUnexplained(f *finding, i int) {
	for _, m := range slices.Concat(v.earlier(), v.own[i]) {
		for _, d := range m.Differences {
			if f.Defective() || f.Outcome == evidence.Inconclusive {
				return
			}
			v.report(f, &v.Trials[i], whyDifferent(d).stating(d))
		}
	}
	// --allow names a kind of harm, so it must not cover another. A number, such as a balance, may only follow from a duplicate.
	for _, d := range v.experiment.Further {
		if f.Tolerated == "--allow" && d.Replaced && !d.Surplus {
			v.report(f, &v.Trials[i], rewritten.saying("its work was done again, and has replaced a value: %s").stating(d))
		}
	}
}

// explainBatch names the race that has made the baseline run fail, if the steps show one.
func (v *view) explainBatch(f *finding) {
	totals := v.Trials[0].Totals
	if _, raced := v.BaselineRace(); raced {
		d := overwritten.stating(slices.DeleteFunc(slices.Clone(totals), func(d history.Difference) bool { return d.Got == "" })...)
		f.Outcome, f.Cause, f.About, f.advice = d.outcome, d.word, &d.about, advice{usual: d.advice}
		f.Reason = strings.TrimSuffix("two handlers have read and updated the same table at once: "+d.detail, ": ")
	} else if totals != nil { // either a race or a batch
		f.advice = advice{usual: "handle one message at a time; or else lock what a handler reads and writes back, " +
			"and let a batch do the work of each of its messages"}
	}
}

// experimentGaps returns the findings that only a test in the sandbox has.
func experimentGaps(v *view) (findings []evidence.Finding) {
	if !v.compared {
		return nil
	}
	if slices.ContainsFunc(v.Trials, func(t history.Trial) bool { return t.Point > 0 && t.NotTried == history.LeftOutByBudget }) {
		findings = append(findings, requiredGap(topicEndedEarly, "the first crashes", "--budget ended before mqlab had tried a crash at every step; raise it"))
	}
	const inTurn = 2 // the messages of the baseline run before its batch
	hasBatch := len(v.Messages) > inTurn && v.Messages[inTurn].Trial == 0
	if v.State.Supply > 0 && !hasBatch {
		findings = append(findings, evidence.Finding{Fault: "batches and races between messages", Outcome: evidence.NotTried, Reason: history.NeedsMessages})
	}
	return findings
}
