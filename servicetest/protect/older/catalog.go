// Package older knows the data that a program's stores held before the test, and recognizes it in what the program
// sends and writes.
//
// It lists the tables of a database when the program first uses that database, and reads a table's rows when the
// program first names that table. Both happen before the request goes out, so the test's own rows are never among them.
package older

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
)

// The limits of what a catalog keeps. A table beyond them is incomplete.
const (
	mostRows     = 5000
	largestTable = 1 << 20 // bytes
	largestTotal = 4 << 20
)

// readTimeout is short, because the waiting program may hold a lock on the table.
const readTimeout = 3 * time.Second

// Catalog holds the older data. Its methods are safe for concurrent use.
type Catalog struct {
	ours    func(text string) bool
	message string

	generalized sync.Once
	general     string // see generalMessage

	mu        sync.Mutex          // is never held during a read
	values    map[string][]*Value // by their first word
	inNames   map[string]bool     // the general forms of the values that the program has put into names
	size      int
	populated bool // a table has older rows
	partial   bool // a table that the program uses is incomplete
}

// New returns an empty catalog. ours reports whether a text mentions a message of any test, and message is the
// template of this test's messages.
func New(ours func(text string) bool, message string) *Catalog {
	return &Catalog{ours: ours, message: message, values: map[string][]*Value{}, inNames: map[string]bool{}}
}

// Database lists the tables with older rows.
type Database struct {
	probe.Scope
	probe  scenario.Probe
	tables map[string]*Table // by their names in lower case
}

// Table is a table, a collection, a Redis key or a file with older rows.
type Table struct {
	Name     string
	Complete bool // the catalog knows all those rows
	read     bool
}

// Open lists the tables of a database.
func (c *Catalog) Open(ctx context.Context, p scenario.Probe) (_ *Database, err error) {
	d := &Database{probe: p, tables: map[string]*Table{}}
	d.Scope, err = probe.Walk(ctx, p, func(table, row string) bool {
		if c.ours(row) {
			return true
		}
		d.tables[strings.ToLower(table)] = &Table{Name: table}
		return false
	})
	if p.Kind == scenario.ProbeRedis {
		c.addKeys(d.tables)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		c.populated, c.partial = true, true
		return nil, err
	}
	c.populated = c.populated || !d.Empty()
	return d, nil
}

// Empty reports whether the database held nothing but the rows of earlier tests.
func (d *Database) Empty() bool { return len(d.tables) == 0 }

// Tables returns those of some tables that have older rows. nil stands for all tables.
func (d *Database) Tables(names []string) (tables []*Table) {
	if names == nil {
		return slices.Collect(maps.Values(d.tables))
	}
	for _, name := range names {
		if t := d.tables[strings.ToLower(name)]; t != nil && !slices.Contains(tables, t) {
			tables = append(tables, t)
		}
	}
	return tables
}

// Read learns the rows of some tables, as Tables selects them, and reports whether any table was new. The calls for
// one database must take turns.
func (c *Catalog) Read(ctx context.Context, d *Database, names []string) bool {
	unread := slices.DeleteFunc(d.Tables(names), func(t *Table) bool { return t.read })
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	for i, t := range unread {
		rows, complete := c.rowsOf(ctx, d.probe, t.Name, c.room(len(unread)-i))
		t.read, t.Complete = true, complete
		c.Add(t, rows)
	}
	return len(unread) > 0
}

// room returns the bytes that each of some tables may take.
func (c *Catalog) room(tables int) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return min(largestTable, (largestTotal-c.size)/tables)
}

func (c *Catalog) rowsOf(ctx context.Context, p scenario.Probe, table string, room int) (rows []string, complete bool) {
	if ctx.Err() != nil {
		return nil, false
	}
	left := mostRows + 1
	err := probe.Sample(ctx, p, table, left, func(row string) bool {
		left--
		if c.ours(row) {
			return true
		}
		room -= len(row)
		if room >= 0 {
			rows = append(rows, row)
		}
		return room >= 0
	})
	return rows, err == nil && left > 0 && room >= 0
}

// AddFile learns the beginning of a file as a table with a row for each line.
func (c *Catalog) AddFile(path, content string) *Table {
	t, known := &Table{Name: path, Complete: true}, content[:max(0, min(len(content), c.room(1)))]
	var rows []string
	for line := range strings.Lines(known) {
		if !strings.Contains(line, `"`) {
			line = strings.NewReplacer(",", "\t", ";", "\t").Replace(line)
		}
		rows = append(rows, line)
	}
	c.Add(t, rows)
	return t
}

// Populated reports whether a database may have older rows.
func (c *Catalog) Populated() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.populated
}

// Complete reports whether the catalog knows all older rows in the tables that the program has used.
func (c *Catalog) Complete() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return !c.partial
}
