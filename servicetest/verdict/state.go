package verdict

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Once the program has settled, its stores must look as they would without the fault.

// offerIgnore lets the advice name the flag that exempts the places of some differences. No flag exempts an event.
func (d *diagnosis) offerIgnore(differences ...history.Difference) *diagnosis {
	var places []string
	for _, other := range differences {
		if other.Event() != "" {
			return d
		}
		places = append(places, other.Place)
	}
	d.ignorable = places
	return d
}

// withState completes the diagnosis of a message with what the stores show. d is nil for a message that is once in the probe.
func (v *view) withState(m *history.Message, d *diagnosis) *diagnosis {
	switch {
	case d.leadsTo(evidence.Lost) && m.Awaits != "":
		return maybeDue.quoting(m.Awaits)
	case v.isProbe(), len(m.Differences) == 0, m.Halfway:
		return d
	case d.harmful():
		return withDifferences(d, m.Differences)
	case v.isEarlier(m), v.setAside(m), !v.once(m):
		return d
	}
	if disorder := v.whyMisplaced(m); disorder != nil {
		return withDifferences(disorder, m.Differences)
	}
	return whyDifferent(m.Differences[0]).stating(m.Differences...)
}

// withDifferences adds the differences of a message to the reason for a loss, a duplicate or a wrong order.
func withDifferences(d *diagnosis, differences []history.Difference) *diagnosis {
	if !tolerable(d.outcome) {
		return d
	}
	d.cause = d.saying(cmp.Or(d.unprobed, d.reason))
	if !namesLostEvent(d, differences) {
		d.extend(": " + joined(differences))
		d.states(differences...)
	}
	return d
}

// namesLostEvent reports whether a reason already says all that differs: that an event to some destination is missing.
func namesLostEvent(d *diagnosis, differences []history.Difference) bool {
	to := differences[0].Event()
	switch {
	case d.word != eventLost.word, len(differences) > 1, to == "", differences[0].Surplus:
		return false
	}
	named := append([]string{d.about.Event}, d.about.Quotes...)
	return slices.ContainsFunc(named, func(name string) bool { return strings.Contains(name, to) })
}

// whyDifferent returns the cause of a difference that nothing else explains.
func whyDifferent(d history.Difference) *cause {
	if d.Event() != "" {
		return whyEventDiffers(d)
	}
	if d.Surplus {
		return leftOver
	}
	return partMissing
}

func whyEventDiffers(d history.Difference) *cause {
	switch {
	case d.Surplus:
		return eventAdded
	case d.Whole:
		return eventLost.saying("%s")
	}
	return eventChanged
}

// judgeShared reports the differences that belong to no message, and the invariants that a trial has broken.
func (v *view) judgeShared(f *finding) {
	t := v.trial
	unnamed := *v // no probe shows these failures
	unnamed.probe.Text, v = "", &unnamed
	for _, d := range t.Totals {
		v.report(f, t, v.whyOff(d).stating(d))
	}
	if t.Blank != "" {
		v.report(f, t, malformedAccepted.quoting(t.Blank))
	}
	if t.Breach != "" && f.Tolerated == "" {
		v.report(f, t, invariantBroken.quoting(t.Breach))
	}
}

func (v *view) whyOff(d history.Difference) *cause {
	switch t := v.trial; {
	case d.Event() != "", d.Whole && !t.Overlapped:
		return whyDifferent(d)
	case d.Surplus:
		return totalRepeated
	case t.Overlapped, v.isBaseline():
		return totalOverwritten
	case slices.ContainsFunc(v.own, isAckedAfterError):
		return totalGivenUp
	}
	return totalMissed
}

func isAckedAfterError(m *history.Message) bool {
	return m.Work.Erred && m.Ending == history.Acked && !m.Redelivered
}
