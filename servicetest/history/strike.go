package history

import (
	"cmp"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
)

// Next returns the moment that the last strike of a trial has preceded. The result is false if the fault has
// struck after a moment or by the clock.
func (t *Trial) Next() (m moment.Moment, exact bool) {
	if t.Before != nil {
		return *t.Before, true
	}
	// The history of an earlier release has only the sentence.
	text, exact := strings.CutPrefix(cmp.Or(t.Again, t.Where), "before ")
	text, m.Text, _ = strings.Cut(text, ": ")
	m.Verb, m.Target, _ = strings.Cut(text, " ")
	return m, exact
}
