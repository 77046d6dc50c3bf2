package judge

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// experiment is a recording that is being judged.
type experiment struct {
	*Judge
	got       run.Recording
	reference Reference
	messages  []history.Message // in the order of got.Sent, with what the stores show of them
}

func (j *Judge) experimentOf(got run.Recording, reference Reference) *experiment {
	return &experiment{Judge: j, got: got, reference: reference, messages: slices.Clone(got.History.Messages)}
}

// examine finds the messages of a run that have rightly not come to their end.
func (j *Judge) examine(got run.Recording, reference Reference) (*experiment, error) {
	e := j.experimentOf(got, reference)
	if got.End() == nil {
		return e, nil
	}
	if err := e.findSetAside(); err != nil {
		return nil, err
	}
	return e, e.findHalfway()
}

// findSetAside names the place in a store where the program keeps a message. The run has found those in the broker.
func (e *experiment) findSetAside() error {
	changes := e.got.Changes()
	for i, sent := range e.got.Sent {
		m := &e.messages[i]
		if m.Place.Name != "" {
			continue
		}
		if place := e.usual.Aside(changes, m.Number, sent.Body); place != "" && !m.Malformed {
			unfinished, err := e.lacksWork(m.Number)
			if err != nil {
				return err
			}
			if unfinished {
				m.Place.Name = place
			}
		}
		m.Place.Name = cmp.Or(m.Place.Name, e.usual.Keeps(changes, sent.Body))
	}
	return nil
}

// lacksWork reports whether something of a message is missing. Without rows of its own, that may be any shared work.
func (e *experiment) lacksWork(number string) (bool, error) {
	whole, err := e.reference(asSent(e.got, wait.Long))
	if err != nil {
		return false, err
	}
	mayBeShared := !e.usual.HasWork(e.got.Changes(), number)
	lacks := func(d compare.Difference) bool {
		return !d.Surplus && (d.Number == number || d.Number == "" && mayBeShared)
	}
	return slices.ContainsFunc(e.usual.Compare(whole.Changes(), e.got.Changes(), nil), lacks), nil
}

// findHalfway marks the life cycles that a failed request has ended in a proper state. Each must look as it does in a
// reference in which it ends before that request, or after it.
func (e *experiment) findHalfway() error {
	for choice := range 2 {
		stages := map[string]int{}
		for i, m := range e.got.Sent {
			if choice < len(m.Stages) && !e.messages[i].Halfway {
				stages[m.Number] = m.Stages[choice]
			}
		}
		if len(stages) == 0 {
			return nil
		}
		cut, err := e.reference(asSent(e.got, wait.Long).EditMessages(func(m *run.Message) { m.Parts = stages[m.Number] }))
		if err != nil {
			return err
		}
		differences := e.usual.Compare(cut.Changes(), e.got.Changes(), nil)
		for i, m := range e.messages {
			harms := func(d compare.Difference) bool { return d.Number == m.Number && d.Weight == compare.Harmful }
			if stages[m.Number] > 0 && !slices.ContainsFunc(differences, harms) && sameInProbes(e.got.History, cut.History, m.Number) {
				e.messages[i].Halfway = true
			}
		}
	}
	return nil
}

// shown returns what each probe shows at the end of a run.
func shown(h *history.History) []history.Counts { return h.Trials[len(h.Trials)-1].Shown }

func sameInProbes(a, b *history.History, number string) bool {
	inA, inB := shown(a), shown(b)
	for i, probe := range a.Setup.Probes {
		x, y := inA[i][number], inB[i][number]
		if probe.Events { // an event may repeat
			x, y = min(1, x), min(1, y)
		}
		if x != y {
			return false
		}
	}
	return true
}

// hasLeftTrace reports whether a message that has failed for its sender has reached the program all the same.
func (e *experiment) hasLeftTrace(m *history.Message) bool {
	if m.Sequence != nil || m.Deliveries > 0 || e.got.History.Profile.Events.Any(m) {
		return true
	}
	inProbe := slices.ContainsFunc(shown(e.got.History), func(c history.Counts) bool { return c[m.Number] > 0 })
	return inProbe || e.usual.HasWork(e.got.Changes(), m.Number)
}

// expectation says which messages a run may rightly have left undone.
type expectation struct {
	void       []string // have failed for their senders, and must have left nothing
	unfinished []string // have been set aside, and may have left any of their steps
}

// expectations lists what a run may have left, the most likely first. A failed request may have taken effect or not.
func (e *experiment) expectations() (all []expectation) {
	var failed, void, unfinished []string
	for _, m := range e.messages {
		switch setAside := m.Place.Name != ""; {
		case m.Malformed, m.Halfway, setAside:
			unfinished = append(unfinished, m.Number)
		case m.Optional && e.hasLeftTrace(&m):
			failed = append(failed, m.Number)
		case m.Optional:
			failed, void = append(failed, m.Number), append(void, m.Number)
		}
	}
	all = []expectation{{void, unfinished}}
	for done := range min(len(failed), timing.Several) + 1 {
		if !slices.Equal(failed[done:], void) {
			all = append(all, expectation{failed[done:], unfinished})
		}
	}
	return all
}

// madeUp describes the work that the program has made up for a truncated message, or returns "". Half of a plain text
// may be a valid message, but half of a JSON or XML document never is.
func (e *experiment) madeUp() string {
	h := e.got.History
	for _, m := range e.got.Sent {
		switch {
		case strings.IndexAny(m.Truncated, "{[<") != 0:
			continue
		case !e.usual.HasRows():
			return compare.BlankEvent(h.Trials[len(h.Trials)-1].Unmarked, h.Trials[0].Unmarked, h.Profile.Events)
		case e.got.End() != nil:
			return e.usual.MadeUp(e.got.Changes(), m.Number, m.Truncated)
		}
	}
	return ""
}
