package assert

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/scenario"
)

// Fate says how a unit of work ended. In a test, the fate is the message's outcome.
type Fate string

// The fates that the delivery check can prove.
const (
	Once       Fate = "once"
	Lost       Fate = "lost"
	Duplicated Fate = "duplicated"
	Phantom    Fate = "phantom"
	Dead       Fate = "dead letter"
	Queued     Fate = "queued"
	Refused    Fate = "refused as invalid"
	Unsent     Fate = "not sent"
)

// setFates gives each entry its fate, if the delivery check was possible.
func (j *judge) setFates() {
	if j.deliveryErr != nil {
		return
	}
	for i, e := range j.entries {
		j.entries[i].Fate = j.fate(e)
		j.entries[i].Repaired = j.entries[i].Fate == Once && j.reconciled(e.Key)
	}
}

// reconciled reports whether a reconcile step sent work for which every earlier message had been delivered, if there was any.
func (j *judge) reconciled(key string) bool {
	if !slices.ContainsFunc(j.scenario.Steps, func(s scenario.Step) bool { return s.RoleName() == scenario.RoleReconcile }) {
		return false // spares a large run the search
	}
	waiting := 0
	for _, l := range j.own {
		switch s, _ := j.scenario.Step(l.Step); {
		case j.about(l) != key:
		case confirms(l) && s.RoleName() == scenario.RoleReconcile:
			return waiting <= 0
		case confirms(l):
			waiting++
		case l.Get("status") == "received" && !j.again[place(l)]:
			waiting--
		}
	}
	return false
}

func (j *judge) fate(e Entry) Fate {
	b := j.balance
	for fate, keys := range map[Fate][]string{Lost: b.Lost, Duplicated: b.Doubled, Phantom: b.Phantom, Dead: b.Dead} {
		if slices.Contains(keys, e.Key) {
			return fate
		}
	}
	switch {
	case e.Queued:
		return Queued
	case e.Rows > 0:
		return Once
	case e.refused:
		return Refused
	}
	return Unsent
}

// Headline returns the fate of the messages in a sentence. The fate is not the verdict: a lab that
// predicts a duplicate passes.
func (r *Report) Headline() string {
	count := map[Fate]int{}
	for _, e := range r.Account {
		count[e.Fate]++
	}
	switch all := len(r.Account); {
	case len(r.Plain) > 0:
		return r.Plain[0]
	case r.Outcome() == Inconclusive, r.Outcome() == Skipped:
		return "This run proves nothing"
	case count[""] == all:
		return "This lab does not count how often each message was handled"
	case count[Once] < all:
		return fmt.Sprintf("%d of %d messages handled once, none lost or duplicated", count[Once], all)
	case all == 1:
		return "The message was handled exactly once"
	}
	return fmt.Sprintf("Each of %d messages was handled exactly once", count[Once])
}
