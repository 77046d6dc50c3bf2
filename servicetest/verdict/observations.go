package verdict

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// observer collects the failures that need no fault of their own.
type observer struct {
	*view
	found []finding
}

// observations returns the findings of the hazards effects and broker. findings holds those of the trials, and struck
// the indexes of those whose faults have struck.
func (t Test) observations(struck []int, findings []finding) []finding {
	o := &observer{view: t.views(findings[0].experiment)[0]}
	if o.wants(fault.Effects) {
		for _, i := range struck {
			// Under a condition of its own, a fault says nothing about the other deployments.
			o.view = t.views(findings[i].experiment)[0]
			kind, choice := o.trial.FaultKind(), &t.Setup.Choice
			if t.Setup.Replay || choice.CountsHarm(kind, t.Profile) {
				o.repeatedCalls(findings[i])
			}
			if t.Setup.Replay || choice.Counts(kind, t.Profile) {
				o.bookkeeping(findings[i])
			}
		}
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
	f := finding{Finding: observed, observed: true}
	if observed.ExposedBy != "" {
		f.experiment = o.experiment
	}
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
	case h == fault.Effects:
		return condition{}
	}
	return condition{history.Assumption(h), h.Condition()}
}

// repeatedCalls looks at the calls that no probe shows, for the messages that the trial has left in order.
func (o *observer) repeatedCalls(judged finding) {
	name := o.trial.Fault.Name
	for _, m := range o.own {
		if !slices.Contains(judged.With(evidence.Once), m.ID) || o.absent(m) {
			continue
		}
		if call := o.repeatedCall(m, func(p history.Post) bool { return !p.Probed }); call != nil {
			d := call.diagnosis(call.cause, fmt.Sprintf("%s after the fault %q", call.how, name))
			handled := []evidence.Handled{{ID: m.ID, Times: 1, Outcome: evidence.Duplicated}}
			o.add(fault.Effects, evidence.Finding{Fault: "repeated: " + call.Line, ExposedBy: name, Messages: handled}, d.quotes(name))
		}
	}
}

// bookkeeping reports the harmless-looking differences of an experiment whose work is all there.
func (o *observer) bookkeeping(judged finding) {
	if judged.Fails() {
		return
	}
	name := o.trial.Fault.Name
	for _, difference := range o.trial.Compared().Bookkeeping {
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
	for _, m := range o.usual {
		for _, p := range m.Published {
			if to := p.Names[0]; p.Transient {
				o.add(fault.Broker, evidence.Finding{Fault: "transient events to " + to}, transientEvent.forEvent(to))
			}
		}
	}
}
