package assert

import (
	"slices"

	"github.com/mqlab/mqlab/labs/history"
)

// view is a test's history as a single probe shows it.
type view struct {
	*history.History
	probe int
	name  string         // of the probe, if the test has several
	times history.Counts // at the last look

	// Each trial's own messages, the earlier messages that its fault has removed from the probe,
	// and the earlier uncommitted messages that its fault has duplicated.
	own, erased, repeated [][]*history.Message
	gone                  map[*history.Message]bool // a later fault has removed the message
	repeats               map[*history.Message]int  // rows that later faults have added
}

func viewsOf(h *history.History) (views []*view) {
	own := make([][]*history.Message, len(h.Trials))
	for i := range h.Messages {
		m := &h.Messages[i]
		own[m.Trial] = append(own[m.Trial], m)
	}
	for probe, p := range h.Setup.Probes {
		v := &view{
			History:  h,
			probe:    probe,
			times:    h.CountsAfter(len(h.Looks), probe),
			own:      own,
			erased:   make([][]*history.Message, len(h.Trials)),
			repeated: make([][]*history.Message, len(h.Trials)),
			gone:     map[*history.Message]bool{},
			repeats:  map[*history.Message]int{},
		}
		if len(h.Setup.Probes) > 1 {
			v.name = p.Text
		}
		for i := 1; i < len(h.Trials); i++ {
			v.charge(i)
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
		case is > was && v.Profile.Source.Commits && slices.Contains(t.Redelivered, m.Number):
			v.repeats[m] += is - was
			v.repeated[i] = append(v.repeated[i], m)
		}
	}
}
