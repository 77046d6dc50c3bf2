package harm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/servicetest/protect/older"
)

// export is data without a test's number that the program has sent to a place which ends with the test. Most exports
// are heartbeats and the like. The relay of an outbox, though, exports an older row and then removes or marks it.
type export struct {
	text, to  string
	isMessage bool // a publish, a call or a mail, unlike a write to a database
	quotes    bool // it has a text of the row, and not just a number that may match by chance
}

// exports follows the older rows into the exports.
type exports struct {
	catalog *older.Catalog
	latest  []export // for the tables whose rows are read later
	rows    map[*older.Row]export
	filled  map[string]bool // the tables to which the program adds rows, as it does to an outbox
	// Where the rows are unknown, the only evidence is the order of a poll, a message and a change.
	polled map[address]*poll // by table
}

// poll describes the requests for a table that the program has made while it had no message.
type poll struct {
	shapes map[string]bool
	to     string // the destination of a message that has followed
}

// notePoll begins a new round, unless the request is one that only follows a message, as an ORM's second look at a row.
func (x *exports) notePoll(table address, shape string) {
	p := cmp.Or(x.polled[table], &poll{shapes: map[string]bool{}})
	if p.to == "" || p.shapes[shape] {
		p.shapes[shape], p.to = true, ""
	}
	x.polled[table] = p
}

func newExports(c *older.Catalog) exports {
	return exports{catalog: c, rows: map[*older.Row]export{}, filled: map[string]bool{}, polled: map[address]*poll{}}
}

func (x *exports) add(e export) {
	const mostKept = 100
	x.latest = append(x.latest[max(0, len(x.latest)+1-mostKept):], e)
	x.match(e)
	if !e.isMessage {
		return
	}
	for _, p := range x.polled {
		p.to = e.to
	}
}

func (x *exports) match(e export) {
	for _, key := range x.catalog.Keys(e.text) {
		e.quotes = older.IsText(key.Text)
		if e.quotes || e.isMessage && !x.rows[key.Row].quotes {
			x.rows[key.Row] = e
		}
	}
}

// matchAgain must follow each addition to the catalog.
func (x *exports) matchAgain() {
	for _, e := range x.latest {
		x.match(e)
	}
}

// handedOver returns the exported rows of some tables that are no part of the work for the test's message.
func (x *exports) handedOver(tables []*older.Table, inHand bool) map[*older.Row]export {
	found := map[*older.Row]export{}
	for row, e := range x.rows {
		lookedUp := row.InMessage || !e.quotes
		usualWork := inHand && lookedUp && !x.filled[strings.ToLower(row.Table.Name)]
		if !usualWork && slices.Contains(tables, row.Table) {
			found[row] = e
		}
	}
	return found
}

// check returns an error if an edit of some tables may concern an exported row.
func (x *exports) check(e edit, tables []*older.Table, inHand bool) error {
	for row, sent := range x.handedOver(tables, inHand) {
		selected := slices.ContainsFunc(x.catalog.Keys(e.selector), func(key *older.Value) bool { return key.Row == row })
		if sent.quotes || selected {
			return wouldVanish(row.Table.Name, sent.to, e.name)
		}
	}
	return nil
}

// checkMoved returns an error if an edit removes an exported row from a place to which the program has moved it.
func (x *exports) checkMoved(e edit, inHand bool) error {
	for _, key := range x.catalog.Keys(e.selector) {
		if sent := x.rows[key.Row]; sent.quotes && older.IsText(key.Text) && (!inHand || x.filled[strings.ToLower(key.Row.Table.Name)]) {
			return wouldVanish(key.Row.Table.Name, sent.to, e.name)
		}
	}
	return nil
}

func wouldVanish(from, to, change string) error {
	return fmt.Errorf("the program has passed older work from %s on to %s, where it vanishes with the test. "+
		"mqlab stopped it before %s, so that work is still there. Let the service finish it first, "+
		"or add --disposable if the data exists only for tests", from, to, change)
}
