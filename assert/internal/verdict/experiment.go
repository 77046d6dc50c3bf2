package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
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
)

// at returns the view of a trial's own world.
func (v *view) at(i int) *view {
	e := v.Trials[i].Experiment
	if e == nil {
		return v
	}
	own, h := *v, *v.History
	h.Profile.Unmarked = nil // the comparison covers these events
	own.History, own.all, own.overtaken = &h, slices.Clone(e.Shown), nil
	if own.all[0] == nil {
		own.all[0] = v.compared(i)
	}
	own.times = own.all[v.probe]
	own.erased, own.repeated = make([][]*history.Message, len(h.Trials)), make([][]*history.Message, len(h.Trials))
	for n := range e.Earlier {
		switch m := &e.Earlier[n]; {
		case own.times[m.Number] == 0:
			own.erased[i] = append(own.erased[i], m)
		case own.times[m.Number] > 1:
			own.repeated[i] = append(own.repeated[i], m)
		}
	}
	if v.probe < len(e.Order) && !v.listsEvents() {
		h.Messages = slices.DeleteFunc(slices.Clone(h.Messages), func(m history.Message) bool { return m.Trial != i })
		own.overtaken = overtaken(&h, e.Order[v.probe])
	}
	return &own
}

// compared returns how often the stores of an experiment show the work of each message.
func (v *view) compared(trial int) history.Counts {
	counts := history.Counts{}
	for _, m := range v.own[trial] {
		counts[m.Number] = timesDone(m)
	}
	for _, m := range v.Trials[trial].Experiment.Earlier {
		counts[m.Number] = timesDone(&m)
	}
	return counts
}

// timesDone is 0 if a part of a message's work is missing or wrong.
func timesDone(m *history.Message) int {
	if m.Undone {
		return 0
	}
	times := 1
	for _, d := range m.Differences {
		switch {
		case d.Event() != "":
		case d.Surplus:
			times = max(times, d.Times)
		default:
			return 0
		}
	}
	return times
}

// checkEvents is Events.Check. In an experiment, an event is missing only if the reference has it.
func (v *view) checkEvents(m *history.Message) (missing, repeated string) {
	missing, repeated = v.Profile.Events.Check(m)
	if v.Trials[m.Trial].Experiment == nil || m.Place.Name != "" {
		return missing, repeated
	}
	for _, d := range m.Differences {
		if d.Event() != "" && d.Whole && !d.Surplus {
			return cmp.Or(missing, d.Event()), repeated
		}
	}
	return "", repeated
}

// differsOnlyAt reports whether all that a message has left too often is at a mock.
func differsOnlyAt(m *history.Message, mock string) bool {
	elsewhere := func(d history.Difference) bool { return !d.Surplus || !strings.HasSuffix(mock, " "+d.Place) }
	return len(m.Differences) > 0 && !slices.ContainsFunc(m.Differences, elsewhere)
}

// whyDifferent returns the cause of a difference that nothing else explains.
func whyDifferent(d history.Difference) *cause {
	switch {
	case d.Event() == "" && d.Surplus:
		return leftOver
	case d.Event() == "":
		return partMissing
	case d.Surplus:
		return eventAdded
	case d.Whole:
		return eventLost.with("%s", eventLost.advice)
	}
	return eventChanged
}

// judgeExperiment makes sure that each difference has its finding, and takes back a failure that has not come again.
func (v *view) judgeExperiment(f *evidence.Finding, i int) {
	t := &v.Trials[i]
	if t.Experiment == nil {
		return
	}
	messages := slices.Clone(t.Experiment.Earlier)
	for _, m := range v.own[i] {
		messages = append(messages, *m)
	}
	for _, m := range messages {
		for _, d := range m.Differences {
			if c := whyDifferent(d); v.readsState() && !f.Defective() && f.Outcome != evidence.Inconclusive {
				v.blame(f, c, d.Text, v.conditionOf(t, c))
			}
		}
	}
	if i == 0 && f.Fails() {
		v.explainBatch(f)
	}
	if t.Experiment.Sporadic && f.Fails() {
		f.Reason = fmt.Sprintf("%s once, but not when the fault was repeated: %s", f.Outcome, f.Reason)
		f.Outcome, f.Warning = evidence.Inconclusive, !v.Setup.Replay
	}
}

// explainBatch names the race that has made the baseline run fail, if the steps show one.
func (v *view) explainBatch(f *evidence.Finding) {
	if _, raced := v.BaselineRace(); raced {
		f.Outcome, f.Cause, f.Advice = overwritten.outcome, overwritten.word, overwritten.advice
		values := slices.DeleteFunc(slices.Clone(v.Trials[0].Totals), func(d history.Difference) bool { return d.Got == "" })
		f.Reason = strings.TrimSuffix("two handlers have read and updated the same table at once: "+joined(values), ": ")
	} else if v.Trials[0].Totals != nil { // either a race or a batch
		f.Advice = "handle one message at a time; or else lock what a handler reads and writes back, and let a batch do the work of each of its messages"
	}
}

// bookkeeping reports the harmless-looking differences of a trial whose work is all there.
func (o *observer) bookkeeping(t *history.Trial, judged evidence.Finding) {
	if t.Experiment == nil || judged.Fails() {
		return
	}
	for _, d := range t.Experiment.Bookkeeping {
		f := evidence.Finding{Fault: "also changed: " + d.Place, ExposedBy: t.Fault.Name}
		o.add(fault.Effects, f, ignorable(bookkeeping, d), fmt.Sprintf("after the fault %q, all the work is there, but %s", t.Fault.Name, d.Text))
	}
}

// experimentGaps returns the findings that only a test in the sandbox has.
func experimentGaps(h *history.History) (findings []evidence.Finding) {
	if h.Trials[0].Experiment == nil {
		return nil
	}
	if slices.ContainsFunc(h.Trials, func(t history.Trial) bool { return t.Point > 0 && t.NotTried == history.LeftOutByBudget }) {
		findings = append(findings, evidence.Finding{
			Fault: "the first crashes", Outcome: evidence.NotTried, Required: true, Reason: "the budget ran out before each gap of the message's path had its crash",
		})
	}
	const inTurn = 2 // the messages of the baseline run before its batch
	hasBatch := len(h.Messages) > inTurn && h.Messages[inTurn].Trial == 0
	if h.State.Supply > 0 && !hasBatch {
		findings = append(findings, evidence.Finding{Fault: "batches and races between messages", Outcome: evidence.NotTried, Reason: history.NeedsMessages})
	}
	return findings
}
