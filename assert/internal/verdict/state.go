package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/source"
)

// Once the program has settled, its stores must look as they would without the fault.

// readsState reports whether the view counts footprints instead of the rows of a probe.
func (v *view) readsState() bool { return v.Setup.Probes[v.probe].Kind == labs.ProbeState }

const orIgnore = "; if such a difference is harmless, add "

// ignorable adds the flag that exempts the place of a difference to a cause's advice.
func ignorable(c *cause, differences ...history.Difference) *cause {
	var flags []string
	for _, d := range differences {
		if d.Event() != "" || d.Tied {
			return c
		}
		flags = append(flags, "--ignore", d.Place)
	}
	return c.with(c.reason, strings.TrimPrefix(c.advice+orIgnore+source.Shell(flags...), "; "))
}

// ifSpare is ignorable for differences that count. The flag must not hide what a message is sent for, so it is offered
// only for places that stay empty without a fault.
func ifSpare(c *cause, differences ...history.Difference) *cause {
	if slices.ContainsFunc(differences, func(d history.Difference) bool { return !d.Spare }) {
		return c
	}
	return ignorable(c, differences...)
}

func joined(differences []history.Difference) string {
	var texts []string
	for _, d := range differences {
		texts = append(texts, d.Text)
	}
	return strings.Join(texts, "; ")
}

// withState completes the fate of a message with what the stores show. c is nil for a message that is once in the probe.
func (v *view) withState(i int, m *history.Message, c *cause, detail string) (*cause, string) {
	switch {
	case c != nil && c.outcome == evidence.Lost && m.Awaits != "":
		return maybeDue, m.Awaits
	case !v.readsState(), m.Differences == nil, m.Halfway:
	case c != nil && c != eventRepeated && slices.Contains(history.Tolerable(), c.outcome):
		reason := strings.NewReplacer("missing from the probe", "not done", "in the probe", "done").Replace(c.explain(detail))
		if !namesLostEvent(c, detail, m.Differences) {
			reason += ": " + joined(m.Differences)
		}
		return ifSpare(c.with("%s", c.advice), m.Differences...), reason
	case (c == nil || c == eventRepeated) && m.Trial == i && !v.setAside(m) && v.times[m.Number] == 1:
		return ifSpare(whyDifferent(m.Differences[0]), m.Differences...), joined(m.Differences)
	}
	return c, detail
}

// namesLostEvent reports whether a reason already says all that differs.
func namesLostEvent(c *cause, detail string, differences []history.Difference) bool {
	d := differences[0]
	onlyAnEvent := len(differences) == 1 && d.Event() != "" && !d.Surplus
	return c.word == eventLost.word && onlyAnEvent && strings.Contains(detail, d.Event())
}

// judgeShared blames a trial for the totals that count, and for the invariants that it has broken.
func (v *view) judgeShared(f *evidence.Finding, t *history.Trial) {
	unnamed := *v // no probe shows these failures
	unnamed.name, v = "", &unnamed
	for _, d := range t.Totals {
		if c := whyOff(t, d); d.Tied || v.Setup.ComparesState() {
			v.blame(f, c, d.Text, v.conditionOf(t, c))
		}
	}
	if t.Blank != "" {
		v.blame(f, malformedAccepted, t.Blank, v.conditionOf(t, malformedAccepted))
	}
	if t.Breach != "" && f.Tolerated == "" {
		v.blame(f, invariantBroken, t.Breach, v.conditionOf(t, invariantBroken))
	}
}

func whyOff(t *history.Trial, d history.Difference) *cause {
	switch {
	case d.Event() != "", d.Whole && !t.Overlapped:
		return whyDifferent(d)
	case d.Surplus:
		return totalRepeated
	case t.Overlapped, t.Kind == "":
		return totalOverwritten
	}
	return totalMissed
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
	add := func(d history.Difference, c *cause, messages ...evidence.Handled) {
		f := evidence.Finding{Fault: differsIn + d.Place, ExposedBy: t.Fault.Name, Messages: messages}
		o.add(fault.Effects, f, ignorable(c, d), when+d.Text)
	}
	for _, m := range done {
		for _, d := range m.Differences {
			if d.Surplus {
				add(d, leftOver, evidence.Handled{ID: m.ID, Times: 1, Outcome: evidence.Duplicated})
			} else if m.Work.Missed == nil { // otherwise the missing write has been reported
				add(d, partMissing, evidence.Handled{ID: m.ID, Times: 1, Outcome: evidence.Lost})
			}
		}
	}
	for _, m := range o.own[trial] {
		if i := slices.IndexFunc(m.Differences, func(d history.Difference) bool { return !d.Surplus }); i >= 0 && m.Begun && o.void(m) && !m.Halfway {
			d := m.Differences[i]
			d.Text = "a failed request has left only a part of its work: " + d.Text
			add(d, partMissing, evidence.Handled{ID: m.ID, Outcome: evidence.Lost})
		}
	}
	for _, d := range t.Totals {
		if !d.Tied {
			add(d, whyOff(t, d))
		}
	}
}

// unread returns a finding for each place without which the test has no verdict.
func unread(h *history.History) (findings []evidence.Finding) {
	for _, gap := range h.State.Gaps {
		if gap.Unread && gap.Counts {
			findings = append(findings, evidence.Finding{
				Fault: "comparisons of " + gap.Place, Outcome: evidence.NotTried, Required: true,
				Reason: cmp.Or(gap.Why, "mqlab cannot read it") + "; add a --probe for the work, or " + source.Shell("--ignore", gap.Place),
			})
		}
	}
	return findings
}
