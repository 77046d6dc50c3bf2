package verdict

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// observer collects the failures that need no fault of their own.
type observer struct {
	*view
	found []finding
}

// observations returns the findings of the hazards effects and broker. findings holds those of the trials.
func observations(v *view, findings []finding) []finding {
	o := &observer{view: v}
	if o.wants(fault.Effects) {
		for _, i := range v.BySimplicity() {
			// Under a condition of its own, a fault says nothing about the other deployments.
			kind, choice := v.Trials[i].FaultKind(), &v.Setup.Choice
			o.view = v.at(i)
			if v.Setup.Replay || choice.CountsHarm(kind, &v.Profile) {
				o.effects(i, findings[i])
			}
			if v.Setup.Replay || choice.Counts(kind, &v.Profile) {
				o.bookkeeping(&v.Trials[i], findings[i])
			}
		}
		o.differences(0, nil)
	}
	if o.wants(fault.Broker) {
		o.transients()
	}
	return o.found
}

// wants reports whether to look for a hazard. A replay looks only for the one that its lab names.
func (o *observer) wants(h fault.Hazard) bool {
	if o.Setup.Choice.Skips(h) {
		return false
	}
	return !o.Setup.Replay || o.Setup.Choice.Insists(h)
}

// add adds a finding, unless the same observation has been made before.
func (o *observer) add(h fault.Hazard, observed evidence.Finding, d *diagnosis) {
	if slices.ContainsFunc(o.found, func(earlier finding) bool { return earlier.Fault == observed.Fault }) {
		return
	}
	f := finding{Finding: observed, trial: noTrial}
	f.Hazard, f.Outcome = string(h), evidence.Once
	o.reportUnder(o.condition(h, d), &f, d)
	f.Probe = ""
	o.found = append(o.found, f)
}

// condition is conditionOf for an observation.
func (o *observer) condition(h fault.Hazard, d *diagnosis) condition {
	switch {
	case o.Setup.Choice.Insists(h):
		return condition{}
	case d.is(bookkeeping):
		return condition{history.Assumption(h), "the data beside the work may differ"}
	case h == fault.Effects && o.Setup.ComparesState():
		return condition{}
	}
	return condition{history.Assumption(h), h.Condition()}
}

// effects looks at the work outside the probes, for the messages that a trial has left in order.
func (o *observer) effects(trial int, judged finding) {
	name := o.Trials[trial].Fault.Name
	var done []*history.Message
	for _, m := range o.own[trial] {
		if !slices.Contains(judged.With(evidence.Once), m.ID) || o.absent(m) {
			continue
		}
		done = append(done, m)
		about := func(observation string, outcome evidence.Outcome) evidence.Finding {
			handled := evidence.Handled{ID: m.ID, Times: 1, Outcome: outcome}
			return evidence.Finding{Fault: observation, ExposedBy: name, Messages: []evidence.Handled{handled}}
		}
		for _, write := range m.Work.Missed {
			d := effectMissed.detailed(fmt.Sprintf("never done after the fault %q, although every message of the baseline run got it", name))
			d.about.Place = write
			o.add(fault.Effects, about(missingWrite+write, evidence.Lost), d.quotes(name))
		}
		if call := o.repeatedCall(m, func(p history.Post) bool { return !p.Probed }); call != nil {
			d := call.diagnosis(call.cause, fmt.Sprintf("%s after the fault %q", call.how, name))
			o.add(fault.Effects, about("repeated: "+call.Line, evidence.Duplicated), d.quotes(name))
		}
	}
	o.differences(trial, done)
}

// differences reports the differences outside the probes that a trial has made. done holds the messages that are
// once in each probe.
func (o *observer) differences(trial int, done []*history.Message) {
	if o.Setup.ComparesState() { // they belong to the finding of the trial
		return
	}
	t := &o.Trials[trial]
	when := fmt.Sprintf("after the fault %q, ", t.Fault.Name)
	if trial == 0 {
		when = "by the end of the test, "
	}
	add := func(c *cause, preface string, difference history.Difference, messages ...evidence.Handled) {
		d := c.detailed(preface + difference.Text).states(difference).offerIgnore(difference)
		d.about.Place = difference.Place
		o.add(fault.Effects, evidence.Finding{Fault: differsIn + difference.Place, ExposedBy: t.Fault.Name, Messages: messages}, d)
	}
	for _, m := range done {
		for _, d := range m.Differences {
			if d.Surplus {
				add(leftOver, when, d, evidence.Handled{ID: m.ID, Times: 1, Outcome: evidence.Duplicated})
			} else if m.Work.Missed == nil { // otherwise the missing write has been reported
				add(partMissing, when, d, evidence.Handled{ID: m.ID, Times: 1, Outcome: evidence.Lost})
			}
		}
	}
	for _, m := range o.own[trial] {
		lack := slices.IndexFunc(m.Differences, func(d history.Difference) bool { return !d.Surplus })
		if lack >= 0 && o.failedMidway(m) {
			preface := when + "a failed request has left only a part of its work: "
			add(partMissing, preface, m.Differences[lack], evidence.Handled{ID: m.ID, Outcome: evidence.Lost})
		}
	}
	for _, d := range t.Totals {
		if !d.Tied {
			add(o.whyOff(trial, d), when, d)
		}
	}
}

// failedMidway reports whether a request has failed for its sender after some of its work. A life cycle may end halfway.
func (v *view) failedMidway(m *history.Message) bool { return m.Begun && !m.Halfway && v.void(m) }

// bookkeeping reports the harmless-looking differences of an experiment whose work is all there.
func (o *observer) bookkeeping(t *history.Trial, judged finding) {
	if judged.Fails() {
		return
	}
	name := t.Fault.Name
	for _, difference := range o.experiment.Bookkeeping {
		d := bookkeeping.detailed(fmt.Sprintf("after the fault %q, all the work is there, but %s", name, difference.Text))
		d.quotes(name).states(difference).offerIgnore(difference)
		o.add(fault.Effects, evidence.Finding{Fault: "also changed: " + difference.Place, ExposedBy: name}, d)
	}
}

// transients looks for the messages that a restart of the broker would remove.
func (o *observer) transients() {
	if o.Profile.Subscription.Transient {
		o.add(fault.Broker, evidence.Finding{Fault: "a queue that is not durable"}, transientQueue.quoting(o.Profile.Source.Name))
	}
	for _, m := range o.own[0] {
		for _, p := range m.Published {
			if to := p.Names[0]; p.Transient {
				o.add(fault.Broker, evidence.Finding{Fault: "transient events to " + to}, transientEvent.forEvent(to))
			}
		}
	}
}
