package harm

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/protect/older"
	"github.com/mqlab/mqlab/labs/internal/store"
	"github.com/mqlab/mqlab/labs/probe"
)

// The tracer sees SQLite's pages, and no statements. So the guard finishes each commit in a copy of the
// database, and looks whether the old rows are still there.

// largestDatabase bounds the size of a file that is copied for every commit, in bytes.
const largestDatabase = 4 << 20

type row struct{ table, text string }

// sqlite is a database that is older than the test.
type sqlite struct {
	path       string
	old        map[row]bool // the rows that no test has made and no work has changed
	tables     []*older.Table
	listed     bool // tables is known
	unreadable bool
	committing bool // the next write to the log completes a commit
}

func (g *Guard) checkSQLite(ctx context.Context, c Change) (early string, _ error) {
	path := c.Database()
	if strings.HasSuffix(path, "-shm") || !g.isOld(path) {
		return "", nil
	}
	db := g.openSQLite(ctx, path)
	if atStake := len(db.old) > 0 || db.unreadable; !db.completes(c) || !atStake || g.Disposable {
		return "", nil
	}
	return g.checkCommit(ctx, c, db)
}

func (g *Guard) checkCommit(ctx context.Context, c Change, db *sqlite) (early string, _ error) {
	path, name, sentTo := db.path, "a commit to "+db.path, g.exports.fresh
	g.exports.fresh = ""
	inDoubt := sentTo != "" && (!db.listed || !complete(db.tables))
	if c.Phase != Ahead && !inDoubt && len(g.exports.handedOver(db.tables, c.InHand)) == 0 {
		return "", nil
	}
	commit := commit{db.rows(ctx, path), db.rowsAfterCommit(ctx, c.Data)}
	if inDoubt && db.unreadable && !c.InHand {
		return "", wouldVanish(path, sentTo, name)
	}
	if inDoubt {
		g.learnChanged(db, commit)
	}
	if err := commit.checkExports(g.exports.handedOver(db.tables, c.InHand), db.unreadable, name); err != nil || c.Phase != Ahead {
		return "", err
	}
	if db.unreadable {
		return name, nil
	}
	if table := cmp.Or(db.changedOld(commit, c.First), g.addsForOthers(commit, c.InHand)); table != "" {
		return "a change to " + table + " in " + path, nil
	}
	return "", nil
}

// LearnFiles learns the rows of those files that are older SQLite databases, so that no report shows them.
func (g *Guard) LearnFiles(ctx context.Context, paths []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, path := range paths {
		if g.examined[path] {
			continue
		}
		g.examined[path] = true
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && g.learner.isOld(path) && store.IsSQLite(path) {
			g.learner.openSQLite(ctx, path)
		}
	}
}

// openSQLite reads a database before the program's first write to it.
func (g *Guard) openSQLite(ctx context.Context, path string) *sqlite {
	if db := g.sqlite[path]; db != nil {
		return db
	}
	db := &sqlite{path: path}
	db.old = db.rows(ctx, path)
	maps.DeleteFunc(db.old, func(r row, _ bool) bool { return g.Ours(r.text) })
	if listed, err := g.Older.Open(ctx, labs.Probe{Kind: labs.ProbeSQLite, Target: path}); err == nil {
		g.Older.Read(ctx, listed, nil)
		g.exports.matchAgain()
		db.tables, db.listed = listed.Tables(nil), true
	}
	g.sqlite[path] = db
	return db
}

// learnChanged adds the older rows that a commit changes to the catalog, which has only the beginning of a large table.
func (g *Guard) learnChanged(db *sqlite, c commit) {
	for _, t := range db.tables {
		var rows []string
		for r := range db.old {
			if !t.Complete && r.table == t.Name && c.before[r] && !c.after[r] {
				rows = append(rows, r.text)
			}
		}
		g.Older.Add(t, rows)
	}
	g.exports.matchAgain()
}

// commit holds the rows of a database around a transaction.
type commit struct{ before, after map[row]bool }

// checkExports returns an error if the commit may remove or change an exported row.
func (c commit) checkExports(exported map[*older.Row]export, unreadable bool, name string) error {
	for old, sent := range exported {
		r := row{old.Table.Name, old.Text}
		atRisk := c.before[r] && !c.after[r]
		if unreadable {
			atRisk = sent.quotes
		}
		if atRisk {
			return wouldVanish(r.table, sent.to, name)
		}
	}
	return nil
}

// addsForOthers returns a table to which a commit adds a row for an older row, such as a customer's bill, or "".
func (g *Guard) addsForOthers(c commit, inHand bool) string {
	for r := range c.after {
		if c.before[r] || g.Ours(r.text) || size(c.after, r.table) <= size(c.before, r.table) {
			continue
		}
		if g.habits.namesOthers(g.Older.Keys(r.text), inHand) || !inHand && !g.knowsRows() {
			return r.table
		}
	}
	return ""
}

// completes reports whether a change makes a transaction durable. In a write-ahead log, the tracer's COMMIT is
// the header of the last frame, and the frame's page follows.
func (db *sqlite) completes(c Change) bool {
	if c.Commits() {
		_, err := os.Stat(db.path + "-wal")
		db.committing = err == nil
		return !db.committing
	}
	if last := db.committing && c.Target == db.path+"-wal"; last {
		db.committing = false
		return true
	}
	return false
}

// changedOld returns a table in which a commit removes or changes an older row, or "".
func (db *sqlite) changedOld(c commit, firstMessage bool) string {
	before, after := c.before, c.after
	for r := range db.old {
		switch {
		case after[r]:
		case !before[r], firstMessage && size(after, r.table) >= size(before, r.table):
			delete(db.old, r) // a balance, say, changes with every message
		default:
			return r.table
		}
	}
	return ""
}

func size(rows map[row]bool, table string) (n int) {
	for r := range rows {
		if r.table == table {
			n++
		}
	}
	return n
}

// rows reads the database or a copy of it.
func (db *sqlite) rows(ctx context.Context, path string) map[row]bool {
	all := map[row]bool{}
	info, err := os.Stat(path)
	if db.unreadable = db.unreadable || err != nil || info.Size() > largestDatabase; db.unreadable {
		return all
	}
	_, err = probe.Walk(ctx, labs.Probe{Kind: labs.ProbeSQLite, Target: path}, func(table, text string) bool {
		all[row{table, text}] = true
		return true
	})
	db.unreadable = err != nil
	return all
}

// rowsAfterCommit leaves a rollback journal behind, since removing that journal is the commit.
func (db *sqlite) rowsAfterCommit(ctx context.Context, lastPage []byte) map[row]bool {
	if db.unreadable {
		return nil
	}
	dir, remove, err := tempdir.New()
	if db.unreadable = err != nil; db.unreadable {
		return nil
	}
	defer remove() //nolint:errcheck // the rows are read
	copied := filepath.Join(dir, "db")
	content, err := os.ReadFile(db.path)
	err = errors.Join(err, os.WriteFile(copied, content, 0o600))
	if log, absent := os.ReadFile(db.path + "-wal"); absent == nil {
		err = errors.Join(err, os.WriteFile(copied+"-wal", withPage(log, lastPage), 0o600))
	}
	db.unreadable = err != nil
	return db.rows(ctx, copied)
}

// withPage puts a page into the first frame of a write-ahead log whose checksum is wrong. SQLite reuses the
// file, so that frame need not be the last. See https://www.sqlite.org/fileformat2.html#walformat.
func withPage(log, page []byte) []byte {
	const header, frameHeader, checksum = 32, 24, 8 // bytes; each header ends with a checksum
	at, size := header, frameHeader+len(page)
	for previous := header - checksum; at+size <= len(log); previous, at = at+frameHeader-checksum, at+size {
		a, b := binary.BigEndian.Uint32(log[previous:]), binary.BigEndian.Uint32(log[previous+4:])
		for data := slices.Concat(log[at:at+8], log[at+frameHeader:at+size]); len(data) >= 8; data = data[8:] {
			a += binary.NativeEndian.Uint32(data) + b
			b += binary.NativeEndian.Uint32(data[4:]) + a
		}
		if binary.BigEndian.Uint64(log[at+frameHeader-checksum:]) != uint64(a)<<32|uint64(b) {
			break
		}
	}
	return slices.Concat(log[:min(len(log), at+frameHeader)], page)
}
