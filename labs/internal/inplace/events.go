package inplace

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
)

// compareEvents adds a gap for each destination whose events say something else after a fault that counts, as when
// "created" has become "updated". It needs the lock.
func (x *test) compareEvents(r *ledger.Records, s *history.State) {
	for _, to := range slices.Sorted(maps.Keys(x.Profile.Events)) {
		usual := x.eventsOf(r.Trials[0], to)
		if len(usual) == 0 {
			continue
		}
		place := history.EventsTo + to
		if why := x.differentEvent(r.Trials[1:], to, footprint.Stable(usual)); why != "" {
			s.Gaps = append(s.Gaps, history.Gap{Place: place, Why: why, Differs: true})
		} else {
			s.Compared = append(s.Compared, place)
		}
	}
}

func (x *test) differentEvent(trials []*ledger.Trial, to string, stable footprint.Events) string {
	for _, t := range trials {
		if !x.Setup.Choice.Counts(t.FaultKind(), x.Profile) {
			continue
		}
		for _, events := range x.eventsOf(t, to) {
			if how := stable.Differ(events, x.Hide.Value); how != "" {
				return fmt.Sprintf("after the fault %q, %s", t.Fault.Name, how)
			}
		}
	}
	return ""
}

// eventsOf returns the events to a destination for each message of a trial that has come to its end.
func (x *test) eventsOf(t *ledger.Trial, to string) (all []footprint.Events) {
	for _, m := range t.Messages {
		if endedEarly(m) || !x.Prober.Finished(m) {
			continue
		}
		var events footprint.Events
		for i, p := range m.Published {
			if repeatsOwnCommand(&m.Message, p) {
				continue
			}
			event := slices.IndexFunc(p.Names[:], func(name string) bool { return x.Profile.Events[name] > 0 })
			if event >= 0 && p.Names[event] == to {
				events = append(events, footprint.EventOf(m.PublishedBody(i), m.Number))
			}
		}
		if events != nil {
			all = append(all, events)
		}
	}
	return all
}

// repeatsOwnCommand reports whether a publication is an undelivered copy of what a saga sends to its tested queue. The
// delivered ones are no events, so the baseline run has nothing to compare it with.
func repeatsOwnCommand(m *history.Message, p history.Publication) bool {
	return !p.Read && slices.Contains(m.Looped, p.Names[0])
}

func endedEarly(m *ledger.Message) bool {
	brokenOff := m.Halfway || m.Midway()
	return brokenOff || m.Malformed
}
