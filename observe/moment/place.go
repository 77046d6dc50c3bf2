package moment

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Any is the pattern that matches every moment but a delivery or a request.
const Any = "*"

// Place says at which moment a fault strikes. The line starts with the first delivery or request.
type Place struct {
	// Pattern is the beginning of a moment's name or text. A * stands for any text, and every
	// number matches any other number. A pattern in brackets also matches the whole name of an operation.
	Pattern string
	Nth     int    // which match counts; 0 means the first
	Since   string // matches count only after the first moment with this pattern
	Late    bool   // only late moments count
	Anew    bool   // the count starts again with each message; see Line.Turns
	Own     bool   // only moments with Moment.Own count
	Within  string // if set, only moments with this Moment.Within count
	Size    int    // if set, only encrypted requests of this size count
}

// Finder returns a function that takes the moments of a line in their order, and returns
// true for the moment at the place.
func (p Place) Finder() func(Moment) bool {
	counts, left, turns := p.counter(), max(1, p.Nth), turner()
	return func(m Moment) bool {
		if p.Anew && turns(m) {
			left = max(1, p.Nth)
		}
		if !counts(m) {
			return false
		}
		left--
		return left == 0
	}
}

// counter is like Finder, but its function returns true for every match.
func (p Place) counter() func(Moment) bool {
	matches, starts, started := matcher(p.Pattern), matcher(p.Since), p.Since == ""
	return func(m Moment) bool {
		switch {
		case !started:
			started = starts(m) && !m.Provisional
			return false
		case !p.admits(m):
			return false
		case p.Late:
			return m.Late && matches(m)
		}
		return !m.Provisional && matches(m)
	}
}

// First stands in Place.Within for a moment that follows no change in its transaction.
const First = "-"

func (p Place) admits(m Moment) bool {
	return (m.Own || !p.Own) && (p.Within == "" || p.Within == cmp.Or(m.Within, First)) && (p.Size == 0 || p.Size == m.Encrypted)
}

func matcher(pattern string) func(Moment) bool {
	if !(Moment{Verb: pattern}).Works() { // a log line may start with "ack", too
		return func(m Moment) bool { return m.Verb == pattern }
	}
	quoted := regexp.QuoteMeta(General(strings.ToValidUTF8(pattern, "*")))
	re := regexp.MustCompile(`(?is)^` + strings.ReplaceAll(quoted, `\*`, ".*"))
	matches := func(m Moment) bool { return re.MatchString(m.Name()) || re.MatchString(General(m.Text)) }
	return func(m Moment) bool {
		return !m.Arrives() && (m.operates() && m.Aim() == pattern || matches(m) || m.Plain != nil && matches(*m.Plain))
	}
}

// patternLength keeps a pattern readable, and clear of the cut end of a long text.
const patternLength = 60

// Pattern returns a pattern that matches the moment, and its like for other messages.
func (m Moment) Pattern() string {
	if m.Text == "" {
		return m.Name()
	}
	text := []rune(General(m.Text))
	short := string(text[:min(len(text), patternLength)])
	patterns := []string{short, m.Object() + ": " + short}
	if m.Verb != Send && m.Text != "COMMIT" { // a statement is clear without its server
		patterns = patterns[1:]
	}
	for _, pattern := range patterns {
		if matcher(pattern)(m) { // a cut word may look like a hash
			return pattern
		}
	}
	return m.Object()
}

// Aim is Pattern, but names an operation where there is one. The text of a prepared statement says little, and
// the commit of a payment reads like that of an idle poll.
func (m Moment) Aim() string {
	if !m.operates() {
		return m.Pattern()
	}
	return "[" + General(m.Operation) + "]"
}

// operates reports whether a moment is known by its operation. The commit of an empty poll is not.
func (m Moment) operates() bool {
	emptyPoll := m.Unchanged && m.About == nil && m.Commits()
	return m.Operation != "" && !emptyPoll
}

// Count returns the place of line[i] for a given pattern and starting point.
func (p Place) Count(line []Moment, i int) Place {
	counts := p.counter()
	p.Nth = 0
	for _, m := range line[:i+1] {
		if counts(m) {
			p.Nth++
		}
	}
	return p
}

// identify returns a place that matches a moment, and as few other moments of its line as possible.
func identify(line []Moment, m Moment) Place {
	p := Place{Pattern: m.Aim(), Own: m.Own && (m.Operation != "" || m.Verb == Publish), Size: m.Encrypted}
	if m.Encrypted > 0 {
		p.Pattern = m.Object() // the text is noise
	}
	namesake := func(o Moment) bool {
		return o.Within != m.Within && o.Verb == m.Verb && o.Operation == m.Operation && o.Encrypted == m.Encrypted && !o.Background
	}
	if m.Polled && m.Encrypted > 0 || slices.ContainsFunc(line, namesake) {
		p.Within = cmp.Or(m.Within, First)
	}
	return p
}

// unmistakable reports whether a place finds the same moment for every message, however often the program polls.
func (p Place) unmistakable(m Moment) bool {
	switch {
	case p.Own:
		return true
	case m.Encrypted > 0, m.Operation != "" && !m.Reads:
		return !m.Polled && !m.Background
	}
	return m.Numbers != nil && (p.Nth == 1 || m.Verb == Publish)
}

// PlaceOf returns the place of line[i]. Where possible the place is counted from a nearby
// landmark, so that a polling thread or a varying number of writes cannot shift it.
func PlaceOf(line []Moment, i int) Place {
	p := identify(line, line[i]).Count(line, i)
	if !line[i].Works() || p.unmistakable(line[i]) {
		return p
	}
	for j, m := range slices.Backward(line[:i]) {
		fleeting := !m.Works() || m.Provisional || m.Upkeep || m.Background
		unrelated := m.Numbers == nil && (j < i-1 || p.Nth == 1)
		if fleeting || unrelated {
			continue
		}
		// A landmark is the first of its kind that mentions a message, or the only one of its kind.
		landmark, end := Place{Pattern: m.Aim()}, len(line)-1
		if m.Numbers != nil {
			end = j
		}
		if landmark.Count(line, end).Nth == 1 {
			p.Since = landmark.Pattern
		}
		if p.Since != "" || m.Numbers != nil {
			break
		}
	}
	return p.Count(line, i)
}
