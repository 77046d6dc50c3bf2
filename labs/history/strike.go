package history

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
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

// The kinds of changes.
const (
	AsCommit    Word = "commit"
	AsStatement Word = "statement" // in SQL, or under TLS
	AsWrite     Word = "write"
)

var statement = regexp.MustCompile(`(?i)^.?(INSERT|UPDATE|DELETE|REPLACE|MERGE|WITH|CREATE|ALTER|TRUNCATE|DROP|an encrypted)\s`)

// Change returns the kind of the change in Began, or "".
func (w Work) Change() Word {
	switch {
	case w.As != "", w.Began == "":
		return w.As
	// The history of an earlier release has only the label.
	case moment.Moment{Verb: moment.Send, Text: w.Began}.Commits():
		return AsCommit
	case w.Server != "" && statement.MatchString(w.Began):
		return AsStatement
	}
	return AsWrite
}
