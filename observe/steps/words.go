package steps

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/units"
)

// Store is the kind of place to which a step goes.
type Store int

// The stores. Call stands for HTTP.
const (
	Unknown Store = iota
	SQL
	Redis
	MongoDB
	File
	Call
	Mail
	Broker
)

// OnlyPassesOn reports whether the program can keep no data of its own there.
func (s Store) OnlyPassesOn() bool { return s == Call || s == Mail || s == Broker }

// StoreOf returns where a moment goes.
func StoreOf(m moment.Moment) Store {
	_, table := units.Table(m)
	switch {
	case m.Redis:
		return Redis
	case m.MongoDB:
		return MongoDB
	case !m.Works(), m.Verb == moment.Publish:
		return Broker
	case m.SQL, table != "", m.Commits(), m.Provisional:
		return SQL
	case units.InHTTP(m):
		return Call
	case m.Operation == operation.Mail:
		return Mail
	case m.Verb == moment.Send, m.Verb == moment.Push:
		return Unknown
	}
	return File
}

// Store returns where the step goes.
func (s Action) Store() Store { return StoreOf(s.Last()) }

// Noun names the kind of a moment in a sentence, as in "the commit".
func Noun(m moment.Moment) string {
	switch store := StoreOf(m); {
	case store == Broker:
		return m.Verb
	case m.Commits():
		return "commit"
	case m.Begins():
		return "start of a transaction"
	case m.Reads:
		return "query"
	case store == Call:
		return "call"
	case store == Mail:
		return "mail"
	}
	return "write"
}

// String describes the step, as in "INSERT orders, COMMIT".
func (s Action) String() string { return Describe(s.Moments) }

// Name quotes a step of the path in a sentence. Steps that read alike get their numbers, as in the names of faults.
func (c Comparison) Name(step Action) string {
	alike := slices.DeleteFunc(slices.Clone(c.Path), func(s Action) bool { return s.String() != step.String() })
	name := `"` + step.String() + `"`
	if len(alike) < 2 {
		return name
	}
	return fmt.Sprintf("%s (no. %d)", name, 1+slices.IndexFunc(alike, func(s Action) bool { return s.At == step.At }))
}

// Describe names the changes of a unit, or the query of a unit without any.
func Describe(unit moment.Line) string {
	all := make([]int, len(unit))
	for i := range all {
		all[i] = i
	}
	switch d, last := units.SummaryAt(unit, all), unit[len(unit)-1]; {
	case last.Provisional:
		return "write " + last.Database()
	case units.InSQLite(last):
		return "COMMIT " + d.Text
	case last.With != nil, d.Kind == "request", d.Kind == "file":
		return cmp.Or(d.Text, d.Kind)
	case d.Kind == "transaction" && last.Commits() && len(unit) > 1 && !last.Redis:
		return d.Text + ", COMMIT"
	case d.Kind == "transaction":
		return d.Text
	case d.Kind == "mail":
		return "mail via " + d.Text
	default:
		return strings.TrimSpace(d.Kind + " " + d.Text)
	}
}
