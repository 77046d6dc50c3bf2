package moment

import (
	"cmp"
	"slices"
	"time"
)

// Line is a program's moments in their true order.
type Line []Moment

// Steps returns the moments before which a crash makes a difference.
func (l Line) Steps() Line {
	return slices.DeleteFunc(slices.Clone(l), func(m Moment) bool { return m.Provisional || m.Arrives() })
}

// Works reports whether the line has a lasting change or a publish.
func (l Line) Works() bool { return slices.ContainsFunc(l, Moment.Works) }

// Index returns the position of the first moment with a verb, or -1.
func (l Line) Index(verb string) int {
	return slices.IndexFunc(l, func(m Moment) bool { return m.Verb == verb })
}

// Arrival returns the position of the first delivery or request, or -1.
func (l Line) Arrival() int { return slices.IndexFunc(l, Moment.Arrives) }

// Settlement returns the position of the first ack, or else of the first answer, or -1.
func (l Line) Settlement() int {
	if ack := l.Index(Ack); ack >= 0 {
		return ack
	}
	return l.Index(Answer)
}

// LastIndex returns the position of the last moment with a verb, or -1.
func (l Line) LastIndex(verb string) int {
	for i, m := range slices.Backward(l) {
		if m.Verb == verb {
			return i
		}
	}
	return -1
}

// Duration returns the time until the last moment that mentions a message.
func (l Line) Duration() time.Duration {
	for _, m := range slices.Backward(l) {
		if m.Numbers != nil {
			return m.Time.Sub(l[0].Time)
		}
	}
	return 0
}

// WorkSince returns the time from a position to the last moment of the program's own work, or 0 for the position -1.
// A logout, a ping or a periodic job may come at any later time, and so does not count.
func (l Line) WorkSince(position int) time.Duration {
	for i := len(l) - 1; position >= 0 && i > position; i-- {
		if m := l[i]; !m.Upkeep && !m.Background {
			return m.Time.Sub(l[position].Time)
		}
	}
	return 0
}

// LongestPause returns the moment that starts the longest pause before the last ack or answer,
// or in the whole line if there is neither.
func (l Line) LongestPause() (after int, pause time.Duration) {
	end := cmp.Or(l.LastIndex(Ack)+1, l.LastIndex(Answer)+1, len(l))
	for i := 1; i < end; i++ {
		if gap := l[i].Time.Sub(l[i-1].Time); gap > pause {
			after, pause = i-1, gap
		}
	}
	return after, pause
}

// Turns splits the line wherever the program turns to another message.
func (l Line) Turns() (parts []Line) {
	turns := turner()
	for _, m := range l {
		if turns(m) || parts == nil {
			parts = append(parts, nil)
		}
		parts[len(parts)-1] = append(parts[len(parts)-1], m)
	}
	return parts
}

// turner returns a function that takes the moments of a line in their order. The function returns
// true for an ack or an answer, and for the first work that mentions a message.
func turner() func(Moment) bool {
	seen := map[string]bool{}
	return func(m Moment) bool {
		if !m.Works() || m.Numbers == nil {
			return m.Settles()
		}
		known := len(seen)
		for _, number := range m.Numbers { // a page of a database also holds earlier messages
			seen[number] = true
		}
		return len(seen) > known
	}
}
