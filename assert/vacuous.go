package assert

import (
	"slices"
	"strconv"

	"github.com/mqlab/mqlab/scenario/source"
)

// beyond is larger than any measured value.
const beyond = 1 << 53

// numberKeys lists the log keys with non-negative integer values.
func numberKeys() []string {
	return []string{"business_rows", "processed_rows", "received", "confirmed", "produced", "durationMs", "attempt", "affected", "amountCents", "ttlSeconds"}
}

// vacuous rejects a want that every run satisfies.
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
	case w.Min != nil && w.Max != nil:
	case w.Max != nil:
		if s != anExit && *w.Max >= beyond {
			d.At(want.Get("max").Place, "a bound of %d says nothing about %s", *w.Max, about)
		}
	case w.Min != nil:
		neverNegative := numeric || s == aFigure
		if neverNegative && *w.Min <= 0 {
			d.At(want.Get("min").Place, "a bound of %d says nothing about %s", *w.Min, about)
		}
	case key != "":
		d.vacuousWord(key, numeric, about, *want)
	case s == aFigure:
		d.vacuousFigure(w, *want)
	}
}

// vacuousFigure rejects `not` with a negative number.
func (d *decoder) vacuousFigure(w Want, at source.Node) {
	n, _ := w.Value.(int64)
	if w.Not && n < 0 {
		d.At(at.Get("not").Place, "not %d says nothing about %s: a figure is never below 0", n, aFigure)
	}
}

// vacuousWord rejects a value that the key cannot have. Equality would always fail, and `not`
// would always hold.
func (d *decoder) vacuousWord(key string, numeric bool, about string, n source.Node) {
	if not := n.Get("not"); not != nil {
		n = *not
	}
	if !n.Scalar() || n.Text == "" {
		return // already reported
	}
	if !numeric {
		d.valueOf(key, n)
		return
	}
	// Values are compared as text, and logs never contain 0x3 or 3.0.
	i, err := strconv.ParseInt(n.Text, 10, 64)
	impossible := err != nil || i < 0 || strconv.FormatInt(i, 10) != n.Text
	if impossible {
		d.At(n.Place, "want must be %s here, not %s", about, source.Printable(n.Text, '?'))
	}
}
