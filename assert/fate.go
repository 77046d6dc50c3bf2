package assert

import (
	"fmt"
	"slices"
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
	}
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
