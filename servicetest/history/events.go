package history

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
)

// Publication is a message that the program has published about a message of the test.
type Publication struct {
	To string `json:"to"`
	// Names describes the destination three times: exactly, by its exchange, and in general. The
	// rougher names serve for a routing key that differs from message to message.
	Names       [3]string `json:"names"`
	Copy        bool      `json:"copy,omitempty"`        // the body equals the message's body
	Contains    bool      `json:"contains,omitempty"`    // the body contains the message's body
	Expires     bool      `json:"expires,omitempty"`     // the publication has its own time to live
	Delayed     bool      `json:"delayed,omitempty"`     // an exchange holds the publication back
	Returned    bool      `json:"returned,omitempty"`    // the broker has made this copy of a failed message
	Transient   bool      `json:"transient,omitempty"`   // a restart of the broker removes the publication
	Unconfirmed bool      `json:"unconfirmed,omitempty"` // the program has asked for no confirm
	Half        bool      `json:"half,omitempty"`        // the publication is the commit of a half message
	Why         string    `json:"why,omitempty"`         // for a publication that the broker has not kept
	Late        bool      `json:"late,omitempty"`        // the publication has failed after the request's answer
	Altered     bool      `json:"altered,omitempty"`     // an earlier publication had the same body, except for IDs and times
	Read        bool      `json:"read,omitempty"`        // the program has got the publication from another queue or topic
}

// NamesOf returns the names of a publication's destination.
func NamesOf(to string, isCopy bool) [3]string {
	to, kind := moment.General(to), ""
	if isCopy { // a retry must not pass for an event
		kind = " (as a copy)"
	}
	exchange := to[:strings.IndexByte(to, '/')+1]
	return [3]string{to, exchange + "*" + kind, "any destination" + kind}
}

// Events counts published messages by destination.
type Events map[string]int

// sort counts the publications that are events of e. The others are detours.
func (e Events) sort(m *Message) (got Events, detours []Publication) {
	if len(m.Published) == 0 { // a fast path, because this runs for every message at every tick
		return nil, nil
	}
	got = Events{}
	for _, p := range m.Published {
		if i := slices.IndexFunc(p.Names[:], func(to string) bool { return e[to] > 0 }); i >= 0 {
			got[p.Names[i]]++
		} else {
			detours = append(detours, p)
		}
	}
	return got, detours
}

// Detours returns the publications about a message that are no events, and may come back.
func (e Events) Detours(m *Message) []Publication {
	_, detours := e.sort(m)
	return detours
}

// Any reports whether the program has published an event about a message.
func (e Events) Any(m *Message) bool {
	got, _ := e.sort(m)
	return len(got) > 0
}

// Check returns a destination with too few events about a message, and a destination with too many.
func (e Events) Check(m *Message) (missing, repeated string) {
	got, _ := e.sort(m)
	return e.Compare(got, 1)
}

// Compare is Check for the events of several messages together.
func (e Events) Compare(got Events, messages int) (missing, repeated string) {
	if len(e) == 0 {
		return "", ""
	}
	for _, to := range slices.Sorted(maps.Keys(e)) {
		if got[to] < e[to]*messages {
			missing = cmp.Or(missing, to)
		} else if got[to] > e[to]*messages {
			repeated = cmp.Or(repeated, to)
		}
	}
	return missing, repeated
}

// With returns e and the destinations to which the program has published about every message.
func (e Events) With(messages []*Message) Events {
	known := Events{}
	maps.Copy(known, e)
	for level := range len(Publication{}.Names) {
		var least Events
		for _, m := range messages {
			got := Events{}
			for _, p := range known.Detours(m) {
				got[p.Names[level]]++
			}
			if least == nil {
				least = got
			}
			for to := range least {
				least[to] = min(least[to], got[to])
			}
		}
		maps.DeleteFunc(least, func(_ string, times int) bool { return times == 0 })
		maps.Copy(known, least)
	}
	return known
}
