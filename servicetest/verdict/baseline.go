package verdict

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/history"
)

// doubted takes the verdict from a baseline run whose result a mistyped option could explain.
func (t Test) doubted(f finding) finding {
	for _, v := range t.views(f.experiment) {
		if reason := v.doubt(); reason != "" {
			return undecided(f, reason)
		}
	}
	return f
}

func (v *view) doubt() string {
	if s := v.trial.Stall; s != nil && !s.LastLook {
		return v.doubtStall(s)
	}
	if cause := v.finding().Cause; cause == mixedFilters.word || cause == neverCommitted.word { // no option explains these
		return ""
	}
	needsEvents := v.Setup.CountsEvents() || v.Setup.Choice.Dry
	if untaken := v.untaken(); untaken != "" && needsEvents {
		return untaken
	}
	return cmp.Or(v.doubtDelivery(), v.doubtCounts())
}

const unseenJob = "the worker has received no data with the number {n}"

// doubtStall is doubt for a baseline run that has not come to rest.
func (v *view) doubtStall(s *history.Stall) string {
	handled := func(number string) bool { return v.times[number] > 0 }
	d, _ := v.whyStalled()
	switch {
	case slices.ContainsFunc(s.Circling, handled): // the set-up works, and the program repeats itself
		return ""
	case s.SetAside != "":
		return allAside(s.SetAside)
	case v.Profile.Source.Jobs && v.Profile.Jobs.Server == "":
		return unseenJob + "; check that --send and the worker use the same queue"
	case d.is(hangs) && !v.anyArrived():
		return fmt.Sprintf("the program has subscribed, but has read none of the messages in %s for %s",
			v.Profile.Source.Name, d.detail)
	case d.is(hangs) && v.Profile.Source.Subscribes() && v.storedWithoutAck(s) != "": // it may also be waiting for another service
		return fmt.Sprintf("the program has stored a message (%s), but has not acknowledged it for %s; "+
			"if its handler has no further step, the ack is missing, and each restart gets all messages again", v.storedWithoutAck(s), d.detail)
	}
	return v.worded(d).sentence()
}

// storedWithoutAck returns the first write for a message that the program still owes, or "".
func (v *view) storedWithoutAck(s *history.Stall) string {
	for _, m := range v.own {
		if slices.Contains(s.Owed, m.Number) && m.Work.Began != "" && !m.Work.Erred {
			return m.Work.Began
		}
	}
	return ""
}

func allAside(place string) string {
	return "the program has set all messages aside in " + place + "; check --message and the program's errors"
}

// anyArrived reports whether the program has been given a message of the baseline run.
func (v *view) anyArrived() bool {
	return slices.ContainsFunc(v.own, func(m *history.Message) bool { return arrivals(m) > 0 })
}

// doubtDelivery is doubt for a baseline run that has come to rest without a delivery.
func (v *view) doubtDelivery() string {
	switch traits := v.Profile.Source; {
	case v.anyArrived():
		return ""
	case traits.Jobs:
		return unseenJob + "; if the connection to the queue uses TLS, turn it off for the test"
	case v.Setup.ByCommand, v.Course.Others > 0, len(v.times) > 0: // the messages may have come without being recognized
		return "the proxy has seen no message from " + traits.Name + " with the number {n} in its body, key or headers"
	case traits.Commits:
		return "the program has passed over all messages in " + traits.Name +
			"; if it filters them, set its tag with --header"
	}
	return ""
}

// doubtCounts is doubt for a baseline run in which the probe shows all messages wrongly, and in the same way.
func (v *view) doubtCounts() string {
	var deadLetters, unexplained, multiplied int
	for _, m := range v.own {
		if v.times[m.Number] > arrivals(m) {
			multiplied++
		}
		if !v.absent(m) {
			continue
		}
		if isDeadLetter(m) {
			deadLetters++
		}
		if !m.Ending.Discarded() {
			unexplained++
		}
	}
	probe := "the probe"
	if v.isProbe() {
		probe = fmt.Sprintf("the probe %q", v.probe.Text)
	}
	switch all := len(v.own); {
	case deadLetters == all && all > 0:
		return allAside(v.own[0].Place.Name)
	case unexplained == all && v.finding().Outcome == evidence.Lost:
		return probe + " shows none of the messages"
	case multiplied == all:
		return probe + v.tooManyRows()
	}
	return ""
}

func (v *view) tooManyRows() string {
	if len(v.Profile.Next) > 0 {
		return " shows every life cycle several times; let it return one row at the end, or give each message a probe of its own"
	}
	return " shows every message several times; it must return one row for each time a message was handled"
}

// untaken describes the events that the broker has refused for most messages of the baseline run,
// or returns "".
func (t Test) untaken() string {
	count := 0
	for _, m := range t.usual {
		if len(m.Unsent) == 0 {
			continue
		}
		p := m.Unsent[0]
		if slices.ContainsFunc(m.Published, func(o history.Publication) bool { return o.To == p.To }) {
			continue
		}
		if count++; 2*count > len(t.usual) {
			return fmt.Sprintf("the broker has not taken the events to %s: %s; see --create and --ignore-events",
				p.To, p.Why)
		}
	}
	return ""
}
