package assert

import (
	"slices"
	"strconv"

	"github.com/mqlab/mqlab/labs/source"
)

// beyond is a number that nothing ever reaches.
const beyond = 1 << 53

// numberKeys are the keys of log lines whose values are numbers from 0.
func numberKeys() []string {
	return []string{"business_rows", "processed_rows", "received", "confirmed", "produced", "durationMs", "attempt", "affected", "amountCents", "ttlSeconds"}
}

// vacuous refuses a want that every run fulfils: it claims nothing.
func (d *decoder) vacuous(a Assertion, s shape, want *source.Node) {
	if want == nil {
		return
	}
	w, key := a.Want, ""
	if s == aWord {
		key = a.Subject
	}
	numeric := slices.Contains(numberKeys(), key)
	about := s.String()
	if numeric {
		about = key + ", " + aCount.String()
	}
	switch {
	case w.Max != nil && w.Min == nil && s != anExit && *w.Max >= beyond:
		d.At(want.Get("max").Place, "a bound of %d says nothing about %s", *w.Max, about)
	case w.Min != nil && w.Max == nil && (numeric || s == aFigure) && *w.Min <= 0:
		d.At(want.Get("min").Place, "a bound of %d says nothing about %s", *w.Min, about)
	case w.Min != nil || w.Max != nil:
	case key != "":
		d.vacuousWord(key, numeric, about, *want)
	case s == aFigure && w.Not:
		if n, ok := w.Value.(int64); ok && n < 0 {
			d.At(want.Get("not").Place, "not %d says nothing about %s: it is never below 0", n, about)
		}
	}
}

// vacuousWord refuses a value that the key never has: it is never found, and
// `not` always holds.
func (d *decoder) vacuousWord(key string, numeric bool, about string, n source.Node) {
	if not := n.Get("not"); not != nil {
		n = *not
	}
	if !n.Scalar() || n.Text == "" {
		return // refused before
	}
	if !numeric {
		d.valueOf(key, n)
		return
	}
	// The text in the line is compared, and no line says 0x3 or 3.0.
	if i, err := strconv.ParseInt(n.Text, 10, 64); err != nil || i < 0 || strconv.FormatInt(i, 10) != n.Text {
		d.At(n.Place, "want is %s here, not %s", about, source.Printable(n.Text, '?'))
	}
}
