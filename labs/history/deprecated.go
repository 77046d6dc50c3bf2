package history

import (
	"regexp"

	"github.com/mqlab/mqlab/gate/moment"
)

// The kinds of changes.
//
// Deprecated: see Work.Change.
const (
	AsCommit    Word = "commit"
	AsStatement Word = "statement" // in SQL, or under TLS
	AsWrite     Word = "write"
)

var statement = regexp.MustCompile(`(?i)^.?(INSERT|UPDATE|DELETE|REPLACE|MERGE|WITH|CREATE|ALTER|TRUNCATE|DROP|an encrypted)\s`)

// Change returns the kind of the change in Began, or "".
//
// Deprecated: the advice now follows from the steps of a message.
func (w Work) Change() Word {
	switch {
	case w.As != "", w.Began == "":
		return w.As
	case moment.Moment{Verb: moment.Send, Text: w.Began}.Commits():
		return AsCommit
	case w.Server != "" && statement.MatchString(w.Began):
		return AsStatement
	}
	return AsWrite
}
