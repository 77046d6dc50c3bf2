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

	harmed func(trial int) []string // see harmedIn; the same for all probes

	// compared is set if each trial is an experiment, which has been compared with a run without its fault.
	// experiment is empty, except in the view that at returns for such a trial.
	compared   bool
	experiment history.Experiment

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
	for probe := range h.Setup.Probes {
		v := &view{
			History:  h,
			probe:    probe,
			times:    all[probe],
			all:      all,
			harmed:   func(trial int) []string { return harmedIn(views, trial) },
			compared: h.Trials[0].Experiment != nil,
			own:      own,
			erased:   make([][]*history.Message, len(h.Trials)),
			repeated: make([][]*history.Message, len(h.Trials)),
			gone:     map[*history.Message]bool{},
			repeats:  map[*history.Message]int{},
		}
		v.name = v.probeName()
		for i := 1; i < len(h.Trials); i++ {
			v.charge(i)
		}
		v.overtaken = v.overtakenIn(h.Order, h.Messages)
		views = append(views, v)
	}
	return views
}

// probeName is empty if there is only one probe, and for the comparison, which is not a probe of the user's.
func (v *view) probeName() string {
	isComparison := v.compared && v.probe == 0
	if isComparison || len(v.Setup.Probes) == 1 {
		return ""
	}
	return v.Setup.Probes[v.probe].Text
}

// charge compares the looks before and after a fault, and charges the fault with the harm to
// earlier messages.
func (v *view) charge(i int) {
	t := &v.Trials[i]
	before, after := v.CountsAfter(t.Span.LooksBefore, v.probe), v.CountsAfter(t.Span.LooksAfter, v.probe)
	for _, m := range slices.Concat(v.own[:i]...) {
		was, is := before[m.Number], after[m.Number]
		if was == 0 {
			continue
		}
		if is == 0 && !v.gone[m] {
			v.gone[m], v.erased[i] = true, append(v.erased[i], m)
			continue
		}
		if is > was && v.repeatedBy(t, m) {
			v.repeats[m] += is - was
			v.repeated[i] = append(v.repeated[i], m)
		}
	}
}

// repeatedBy reports whether a trial is to blame for a further row of an earlier message.
func (v *view) repeatedBy(t *history.Trial, m *history.Message) bool {
	if v.readsState() && v.once(m) { // the footprint has been corrected since
		return false
	}
	if v.Profile.Source.Commits && slices.Contains(t.Redelivered, m.Number) {
		return true
	}
	// Without a redelivery that is a guess, which must not move a failure into a condition or out of one.
	if t.FaultKind().Hazard.Condition()+v.trialOf(m).FaultKind().Hazard.Condition() != "" {
		return false
	}
	return arrivals(m) == 1 && t.Struck()
}

// overtakenIn finds the messages that were handled after a later message. orders holds the numbers of the messages
// for each probe. Later messages have higher numbers.
func (v *view) overtakenIn(orders [][]string, all []history.Message) map[string]*history.Message {
	if v.probe >= len(orders) || v.listsEvents() {
		return nil
	}
	messages, found := map[string]*history.Message{}, map[string]*history.Message{}
	for i := range all {
		messages[all[i].Number] = &all[i]
	}
	var latest *history.Message
	for _, number := range orders[v.probe] {
		m := messages[number]
		if m == nil || m.Malformed {
			continue
		}
		if latest == nil || isHigher(number, latest.Number) {
			latest = m
		} else {
			found[number] = latest
		}
	}
	return found
}

func isHigher(number, other string) bool {
	return cmp.Or(len(number)-len(other), cmp.Compare(number, other)) > 0
}

// listsEvents reports whether the probe of the view lists events instead of rows.
func (v *view) listsEvents() bool { return v.Setup.Probes[v.probe].Events }

// affected returns the messages of a trial, and the earlier ones that its fault has harmed.
func (v *view) affected(trial int) []*history.Message {
	return slices.Concat(v.erased[trial], v.own[trial], v.repeated[trial])
}

func (v *view) trialOf(m *history.Message) *history.Trial { return &v.Trials[m.Trial] }

// absent and once say how often the probe shows a message.
func (v *view) absent(m *history.Message) bool { return v.times[m.Number] == 0 }
func (v *view) once(m *history.Message) bool   { return v.times[m.Number] == 1 }
