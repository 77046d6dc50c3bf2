package verdict

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/servicetest/history"
)

// view is an experiment as its differences show it, or as one of the user's probes does.
type view struct {
	Test
	experiment   *history.Experiment
	trial        *history.Trial
	own, earlier []*history.Message
	counted      history.Counts  // how often the differences say that each message was done
	harmed       func() []string // see harmedIn; the same for all views

	probe     history.Probe // zero in the view of the differences
	number    int           // of the probe, from 1
	times     history.Counts
	overtaken map[string]*history.Message // by number: a later message that was handled first
}

// views returns the view of an experiment's differences, and then one for each probe.
func (t Test) views(e *history.Experiment) (views []*view) {
	first := view{Test: t, experiment: e, trial: &e.Trial, own: pointers(e.Messages), earlier: pointers(e.Trial.Compared().Earlier)}
	first.counted, first.harmed = history.Counts{}, func() []string { return harmedIn(views) }
	for _, m := range slices.Concat(first.own, first.earlier) {
		first.counted[m.Number] = timesDone(m)
	}
	first.times, views = first.counted, []*view{&first}
	for i, shown := range e.Trial.Shown {
		v := first
		v.probe, v.number, v.times = t.Setup.Probes[i], i+1, shown
		if i < len(e.Trial.Order) && !v.listsEvents() {
			v.overtaken = overtakenIn(e.Trial.Order[i], v.own)
		}
		views = append(views, &v)
	}
	return views
}

func pointers(messages []history.Message) (all []*history.Message) {
	for i := range messages {
		all = append(all, &messages[i])
	}
	return all
}

// timesDone is 0 if a part of a message's work is missing or wrong. Its events are judged apart; see checkEvents.
func timesDone(m *history.Message) int {
	if m.Undone {
		return 0
	}
	times := 1
	for _, d := range m.Differences {
		if d.Event() != "" {
			continue
		}
		if !d.Surplus {
			return 0
		}
		times = max(times, d.Times)
	}
	return times
}

// overtakenIn finds the messages that were handled after a later message. Later messages have higher numbers.
func overtakenIn(order []string, all []*history.Message) map[string]*history.Message {
	messages, found := map[string]*history.Message{}, map[string]*history.Message{}
	for _, m := range all {
		messages[m.Number] = m
	}
	var latest *history.Message
	for _, number := range order {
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

// isProbe is false in the view of the differences.
func (v *view) isProbe() bool { return v.number > 0 }

// listsEvents reports whether the probe of the view lists events instead of rows.
func (v *view) listsEvents() bool { return v.probe.Events }

func (v *view) isBaseline() bool { return v.trial.Kind == "" }

// isEarlier reports whether the program had finished a message before the fault.
func (v *view) isEarlier(m *history.Message) bool { return slices.Contains(v.earlier, m) }

// affected returns the messages of the trial, between the earlier ones that its fault has erased and repeated.
func (v *view) affected() []*history.Message {
	erased := slices.DeleteFunc(slices.Clone(v.earlier), func(m *history.Message) bool { return !v.absent(m) })
	return slices.Concat(erased, v.own, v.repeated())
}

// repeated returns the earlier messages that the fault has duplicated.
func (v *view) repeated() []*history.Message {
	return slices.DeleteFunc(slices.Clone(v.earlier), func(m *history.Message) bool { return v.times[m.Number] <= 1 })
}

func (v *view) run() steps.Run { return v.experiment.Run(v.Profile) }

// absent and once say how often the view shows a message.
func (v *view) absent(m *history.Message) bool { return v.times[m.Number] == 0 }
func (v *view) once(m *history.Message) bool   { return v.times[m.Number] == 1 }
