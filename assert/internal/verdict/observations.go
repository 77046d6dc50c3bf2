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
	found []evidence.Finding
}

// observations returns the findings of the hazards effects and broker. findings holds those of the trials.
func observations(v *view, findings []evidence.Finding) []evidence.Finding {
	o := &observer{view: v}
	if o.wants(fault.Effects) {
		for _, i := range v.BySimplicity() {
			// Under a condition of its own, a fault says nothing about the other deployments.
			if v.Setup.Replay || v.Setup.Choice.Counts(v.Trials[i].FaultKind(), &v.Profile) {
				o.view = v.at(i)
				o.effects(i, findings[i])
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

func (o *observer) wants(h fault.Hazard) bool {
	return !o.Setup.Choice.Skips(h) && (!o.Setup.Replay || o.Setup.Choice.Insists(h))
}

// add adds a finding, unless the same observation has been made before.
func (o *observer) add(h fault.Hazard, f evidence.Finding, c *cause, detail string) {
	if slices.ContainsFunc(o.found, func(earlier evidence.Finding) bool { return earlier.Fault == f.Fault }) {
		return
	}
	condition := h.Condition()
	switch {
	case o.Setup.Choice.Insists(h):
		condition = ""
	case c.word == bookkeeping.word:
		condition = "the data beside the work may differ"
	case h == fault.Effects && o.Setup.ComparesState():
		condition = ""
	}
	f.Hazard, f.Outcome = string(h), evidence.Once
	o.blame(&f, c, detail, condition)
	f.Probe = ""
	o.found = append(o.found, f)
}

// effects looks at the work outside the probes, for the messages that a trial has left in order.
func (o *observer) effects(trial int, judged evidence.Finding) {
	name := o.Trials[trial].Fault.Name
	var done []*history.Message
	for _, m := range o.own[trial] {
		if !slices.Contains(judged.With(evidence.Once), m.ID) || o.times[m.Number] == 0 {
			continue
		}
		done = append(done, m)
		about := func(observation string, outcome evidence.Outcome) evidence.Finding {
			handled := evidence.Handled{ID: m.ID, Times: 1, Outcome: outcome}
			return evidence.Finding{Fault: observation, ExposedBy: name, Messages: []evidence.Handled{handled}}
		}
		for _, write := range m.Work.Missed {
			o.add(fault.Effects, about(missingWrite+write, evidence.Lost), effectMissed,
				fmt.Sprintf("never done after the fault %q, although every message of the baseline run got it", name))
		}
		if c, post, repeat := o.repeatedPost(m, func(p history.Post) bool { return !p.Probed }); post.Line != "" {
			o.add(fault.Effects, about("repeated: "+post.Line, evidence.Duplicated), c,
				fmt.Sprintf("%s after the fault %q", repeat, name))
		}
	}
	o.differences(trial, done)
}

// repeatedPost returns a POST or a mail that a server has carried out more often for a message than in the
// baseline run, and how the request was repeated. It considers only the selected requests.
func (v *view) repeatedPost(m *history.Message, selected func(history.Post) bool) (c *cause, post history.Post, how string) {
	for _, p := range m.Work.Posts {
		usual := 1
		if len(v.own[0]) > 0 {
			usual = max(usual, distinctPosts(v.own[0][0], p))
		}
		switch times := distinctPosts(m, p); {
		case times <= usual, !selected(p):
		case p.Mail:
			return mailRepeated, p, fmt.Sprintf("was sent %d times", times)
		case p.Key == 0:
			return postRepeated, p, fmt.Sprintf("was sent %d times without an idempotency key", times)
		default:
			return postRepeated, p, fmt.Sprintf("was sent with %d different idempotency keys", times)
		}
	}
	return nil, history.Post{}, ""
}

// distinctPosts counts the requests like p that a server cannot recognize as repetitions.
func distinctPosts(m *history.Message, p history.Post) (count int) {
	for i, o := range m.Work.Posts {
		if o.Server == p.Server && o.Line == p.Line && (o.Key == 0 || !slices.Contains(m.Work.Posts[:i], o)) {
			count++
		}
	}
	return count
}

// transients looks for the messages that a restart of the broker would remove.
func (o *observer) transients() {
	if source := o.Profile.Source; o.Profile.Subscription.Transient {
		o.add(fault.Broker, evidence.Finding{Fault: "a queue that is not durable"}, transientQueue, source.Name)
	}
	for _, m := range o.own[0] {
		for _, p := range m.Published {
			if to := p.Names[0]; p.Transient {
				o.add(fault.Broker, evidence.Finding{Fault: "transient events to " + to}, transientEvent, to)
			}
		}
	}
}
