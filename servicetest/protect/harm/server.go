package harm

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/servicetest/protect/older"
)

// address is something on a server: a database, a table, or a kind of request.
type address struct{ server, name string }

func (g *Guard) checkServer(ctx context.Context, c Change) (early string, _ error) {
	if c.Phase == Ahead && g.addressesOthers(c) {
		return operation.Mail + " at " + c.Target, nil
	}
	for _, op := range c.Operations {
		if op.Effect == operation.Upkeep {
			continue
		}
		db := g.databaseOf(ctx, c.Target, op)
		g.unread = g.unread || db == nil && !isCall(op) && op.Protocol != operation.Unknown
		edits := g.editsOf(c, op)
		for _, e := range edits {
			if err := g.checkExports(c, e, db); err != nil {
				return "", err
			}
		}
		g.notePoll(c, op)
		if db != nil && op.Database == "" && !db.Whole { // the request may go to another database of the server
			db = nil
		}
		if acts(op) && !g.allows(c, edits[0], db) {
			return edits[0].name + " at " + c.Target, nil
		}
	}
	return "", nil
}

// learnServer takes a request to a copy in the sandbox.
func (g *Guard) learnServer(ctx context.Context, c Change) {
	for _, op := range c.Operations {
		if op.Effect != operation.Upkeep {
			g.databaseOf(ctx, c.Target, op)
		}
	}
}

// addressesOthers reports whether a timer begins a mail to an older customer. The decoder reports a mail only at its end.
func (g *Guard) addressesOthers(c Change) bool {
	if c.InHand || c.Operations != nil {
		return false
	}
	return g.habits.namesOthers(g.Older.Keys(string(recipient().Find(c.Data))), false)
}

// databaseOf learns the older rows that an operation may read or change. The result is nil if it cannot.
func (g *Guard) databaseOf(ctx context.Context, server string, op operation.Operation) *older.Database {
	at := address{server, cmp.Or(op.Database, op.Schema)}
	db, tried := g.databases[at]
	if !tried && !isCall(op) {
		if p, found := g.Locate(ctx, server, op); found {
			db, _ = g.Older.Open(ctx, p) // all tables of an unreadable database count as old
		}
		g.databases[at] = db
	}
	if db != nil && g.Older.Read(ctx, db, namesIn(op)) {
		g.exports.matchAgain()
	}
	return db
}

// editsOf returns the edit of a change, or for a commit those of its transaction. A relay may delete a row first,
// and commit once it has published.
func (g *Guard) editsOf(c Change, op operation.Operation) (edits []edit) {
	const mostKept = 100
	connection := address{c.Target, c.Connection}
	switch {
	case op.Effect == operation.Commit:
		edits = g.uncommitted[connection]
		delete(g.uncommitted, connection)
	case acts(op):
		edits = []edit{editOf(op)}
		if earlier := g.uncommitted[connection]; op.InTransaction {
			g.uncommitted[connection] = slices.Concat(earlier[max(0, len(earlier)-mostKept):], edits)
		}
	}
	return edits
}

func (g *Guard) notePoll(c Change, op operation.Operation) {
	if table := tableOf(op); table != "" && !c.InHand {
		g.exports.notePoll(address{c.Target, table}, moment.General(op.Text))
	}
}

// checkExports returns an error if an edit marks older work as done that has gone to a temporary place.
func (g *Guard) checkExports(c Change, e edit, db *older.Database) error {
	if e.adds && !e.overwrites {
		// An insert that only makes sure that the message's product exists fills nothing.
		ensures := !g.Ours(e.selector) && e.conditional
		g.exports.filled[strings.ToLower(e.table)] = g.exports.filled[strings.ToLower(e.table)] || !ensures
		return nil
	}
	if g.Ours(e.selector) && !e.several {
		return nil
	}
	if db != nil {
		tables := db.Tables(e.objects)
		if tables == nil && !e.adds {
			return g.exports.checkMoved(e, c.InHand)
		}
		if err := g.exports.check(e, tables, c.InHand); err != nil || complete(tables) {
			return err
		}
	}
	return g.checkPolled(c, e)
}

// checkPolled is checkExports for a table whose rows are unknown.
func (g *Guard) checkPolled(c Change, e edit) error {
	usualWork := e.adds || c.InHand && !g.exports.filled[strings.ToLower(e.table)]
	// Under TLS, any request would count once the program has sent a heartbeat.
	unreadable := e.shape == "" && c.Phase != Starting
	if p := g.exports.polled[address{c.Target, e.table}]; p != nil && p.to != "" && !unreadable && !usualWork {
		return wouldVanish(e.table, p.to, e.name)
	}
	return nil
}

func complete(tables []*older.Table) bool {
	return !slices.ContainsFunc(tables, func(t *older.Table) bool { return !t.Complete })
}

// allows reports whether an edit may go through on the program's clock. db is nil unless it goes to a known database.
func (g *Guard) allows(c Change, e edit, db *older.Database) bool {
	keys, ours := g.Older.Keys(e.selector), g.Ours(e.selector)
	if e.adds && !ours && c.About != nil { // its transaction has named a message, and perhaps older rows too
		ours, e.several = true, true
	}
	var tables []*older.Table
	if db != nil {
		tables = db.Tables(e.objects)
	}
	if c.Phase != Ahead || c.First && e.adds {
		g.habits.learn(c, e, keys, tables, ours)
		return true
	}
	f := facts{edit: e, ours: ours, inHand: c.InHand}
	f.repeated, f.usual = g.habits.Exact[digest(c.Target, e)], g.habits.Shapes[[2]string{c.Target, e.shape}]
	if e.adds {
		return g.withAddition(f, keys, db).harmless()
	}
	return g.withRemoval(f, keys, db).harmless()
}

// withAddition completes the facts about new data, which may come from any older row.
func (g *Guard) withAddition(f facts, keys []*older.Value, db *older.Database) facts {
	f.namesOthers, f.rowsKnown = g.habits.namesOthers(keys, f.inHand), g.knowsRows()
	if db != nil {
		ownRecord := f.overwrites && f.rowsKnown && db.Tables(f.objects) == nil // such as a lock or a heartbeat
		f.emptyStore = db.Empty() || ownRecord
	}
	return f
}

// withRemoval completes the facts about an edit that deletes or overwrites, and so concerns only its own tables.
func (g *Guard) withRemoval(f facts, keys []*older.Value, db *older.Database) facts {
	if db == nil {
		return f
	}
	tables := db.Tables(f.objects)
	keys = slices.DeleteFunc(keys, func(key *older.Value) bool { return !slices.Contains(tables, key.Row.Table) })
	untouched := slices.ContainsFunc(tables, func(t *older.Table) bool { return !g.habits.tables[t] })
	dueAnyway := f.cutOff && f.byServer
	f.namesOthers = !dueAnyway && (untouched || g.habits.namesOthers(keys, f.inHand))
	f.rowsKnown = complete(tables) && !strings.Contains(f.selector, "\x00") // a binary parameter hides its keys
	f.emptyStore = len(tables) == 0
	return f
}

// knowsRows reports whether every older row that the program may have read is known.
func (g *Guard) knowsRows() bool { return g.Older.Complete() && !g.unread }
