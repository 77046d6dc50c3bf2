package units

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
)

var statement = lazy.Regexp(`(?i)^(SELECT|INSERT|REPLACE|MERGE|UPDATE|DELETE)(?: \w+)??(?: INTO| FROM|)? ([^ (]+)(?: SET.*)?$`)

// Table returns the verb and the table of an SQL statement that works on a message, or empty texts.
func Table(m moment.Moment) (verb, table string) {
	match := statement().FindStringSubmatch(m.Operation)
	if match == nil || m.Background || m.Chore {
		return "", ""
	}
	table = match[2][strings.LastIndexByte(match[2], '.')+1:]
	return strings.ToUpper(match[1]), strings.ToLower(strings.Trim(table, "\"`"))
}

// Pair holds the positions of two statements on a table.
type Pair struct {
	Table         string
	First, Second int
}

// Pairs returns for each table the first statement with one of the second verbs, and the nearest earlier statement with
// the first verb. The relay of an outbox is left out.
func Pairs(l moment.Line, first string, second ...string) (pairs []Pair) {
	latest := map[string]int{}
	for i, m := range l {
		verb, table := Table(m)
		earlier, found := latest[table]
		switch {
		case m.Relayed, slices.ContainsFunc(pairs, func(p Pair) bool { return p.Table == table }):
		case verb == first:
			latest[table] = i
		case found && slices.Contains(second, verb):
			pairs = append(pairs, Pair{table, earlier, i})
		}
	}
	return pairs
}

// Outbox returns the table from which a poll takes the events that the program publishes, or "".
func Outbox(l moment.Line) string {
	filled, polled := map[string]bool{}, ""
	for _, m := range l {
		switch verb, table := Table(m); {
		case verb == "INSERT":
			filled[table] = true
		case filled[table] && (m.Relayed || m.Polled):
			polled = table
		case m.Verb == moment.Publish && polled != "":
			return polled
		}
	}
	return ""
}
