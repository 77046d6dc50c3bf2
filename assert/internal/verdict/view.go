package verdict

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/labs/history"
)

// view is a test's history as a single probe shows it.
type view struct {
	*history.History
	probe int
	name  string           // of the probe, if the test has several
	times history.Counts   // at the last look
	all   []history.Counts // the times of every probe

	// Each trial's own messages, the earlier messages that its fault has removed from the probe,
	// and the earlier uncommitted messages that its fault has duplicated.
	own, erased, repeated [][]*history.Message
	gone                  map[*history.Message]bool   // a later fault has removed the message
	repeats               map[*history.Message]int    // rows that later faults have added
	overtaken             map[string]*history.Message // by number: a later message that was handled first
}

func viewsOf(h *history.History) (views []*view) {
	own := make([][]*history.Message, len(h.Trials))
	for i := range h.Messages {
		m := &h.Messages[i]
		own[m.Trial] = append(own[m.Trial], m)
	}
	var all []history.Counts
	for probe := range h.Setup.Probes {
		all = append(all, h.CountsAfter(len(h.Looks), probe))
	}
	for probe, p := range h.Setup.Probes {
		v := &view{
			History:  h,
			probe:    probe,
			times:    all[probe],
			all:      all,
			own:      own,
			erased:   make([][]*history.Message, len(h.Trials)),
			repeated: make([][]*history.Message, len(h.Trials)),
			gone:     map[*history.Message]bool{},
			repeats:  map[*history.Message]int{},
		}
		if implied := probe == 0 && h.Trials[0].Experiment != nil; len(h.Setup.Probes) > 1 && !implied {
			v.name = p.Text
		}
		for i := 1; i < len(h.Trials); i++ {
			v.charge(i)
		}
		if probe < len(h.Order) && !p.Events {
			v.overtaken = overtaken(h, h.Order[probe])
		}
		views = append(views, v)
	}
	return views
}

// charge compares the looks before and after a fault, and charges the fault with the harm to
// earlier messages.
func (v *view) charge(i int) {
	t := &v.Trials[i]
	before, after := v.CountsAfter(t.Span.LooksBefore, v.probe), v.CountsAfter(t.Span.LooksAfter, v.probe)
	for _, m := range slices.Concat(v.own[:i]...) {
		switch was, is := before[m.Number], after[m.Number]; {
		case was == 0:
		case is == 0 && !v.gone[m]:
			v.gone[m], v.erased[i] = true, append(v.erased[i], m)
		case v.readsState() && v.times[m.Number] == 1: // the footprint has been corrected since
		case is > was && v.repeatedBy(t, m):
			v.repeats[m] += is - was
			v.repeated[i] = append(v.repeated[i], m)
		}
	}
}

// repeatedBy reports whether a trial is to blame for a further row of an earlier message. Without
// a redelivery that is a guess, which must not move a failure into a condition or out of one.
func (v *view) repeatedBy(t *history.Trial, m *history.Message) bool {
	redelivered := v.Profile.Source.Commits && slices.Contains(t.Redelivered, m.Number)
	conditions := t.FaultKind().Hazard.Condition() + v.Trials[m.Trial].FaultKind().Hazard.Condition()
	return redelivered || arrivals(m) == 1 && t.Struck() && conditions == ""
}

// overtaken finds the messages that were handled after a later message. Later messages have higher numbers.
func overtaken(h *history.History, order []string) map[string]*history.Message {
	messages, found := map[string]*history.Message{}, map[string]*history.Message{}
	for i := range h.Messages {
		messages[h.Messages[i].Number] = &h.Messages[i]
	}
	var latest *history.Message
	for _, number := range order {
		switch m := messages[number]; {
		case m == nil, m.Malformed:
		case latest == nil || cmp.Or(len(number)-len(latest.Number), cmp.Compare(number, latest.Number)) > 0:
			latest = m
		default:
			found[number] = latest
		}
	}
	return found
}

// listsEvents reports whether the probe of the view lists events instead of rows.
func (v *view) listsEvents() bool { return v.Setup.Probes[v.probe].Events }

// arrivals returns how often the program has been given a message.
func arrivals(m *history.Message) int { return max(m.Deliveries, m.Call.Attempts) }
