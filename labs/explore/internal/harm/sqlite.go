package harm

import (
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs"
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
	unreadable bool
	committing bool // the next write to the log completes a commit
}

func (g *Guard) checkSQLite(ctx context.Context, c Change) string {
	path := c.Database()
	if strings.HasSuffix(path, "-shm") || !g.isOld(path) {
		return ""
	}
	db := g.databases[path]
	if db == nil {
		db = &sqlite{path: path}
		db.old = db.rows(ctx, path)
		maps.DeleteFunc(db.old, func(r row, _ bool) bool { return g.ours(r.text) })
		g.databases[path] = db
	}
	if atStake := len(db.old) > 0 || db.unreadable; !db.completes(c) || !atStake || c.Phase != Ahead {
		return ""
	}
	return db.check(ctx, c)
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

func (db *sqlite) check(ctx context.Context, c Change) string {
	before, after := db.rows(ctx, db.path), db.rowsAfterCommit(ctx, c.Data)
	if db.unreadable {
		return "a commit to " + db.path
	}
	for r := range db.old {
		switch {
		case after[r]:
		case !before[r], c.First && size(after, r.table) >= size(before, r.table):
			delete(db.old, r) // a balance, say, changes with every message
		default:
			return "a change to " + r.table + " in " + db.path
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
	dir, err := os.MkdirTemp("", "mqlab-commit-")
	if db.unreadable = err != nil; db.unreadable {
		return nil
	}
	defer os.RemoveAll(dir) //nolint:errcheck // the rows are read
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
