package store

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
)

const (
	largeTable = 5000    // rows at the first read, above which a table is partial
	mostRows   = 200_000 // that are kept of a table
)

var (
	errTooMany = errors.New("there are too many rows")
	// errIncomplete accompanies rows that are right, but may lack some changes.
	errIncomplete = errors.New("it is large, so some changes cannot be seen")
	seed          = maphash.MakeSeed()
)

// record is a row as the database returns it. Its first field is the first column of its key, if it has a key.
type record []string

func (r record) sum() (sum uint64) {
	for _, field := range r {
		sum = sum*31 + maphash.String(seed, field)
	}
	return sum
}

// visitor takes a record, whose slice it must not keep.
type visitor func(record) error

// source is an SQL table or a collection.
type source interface {
	// prepare precedes the first read, and reports whether the table is large.
	prepare(ctx context.Context) (large bool, err error)
	all(ctx context.Context, visit visitor) error
	// follow returns a function that finds the rows that were added or changed from now on.
	follow(ctx context.Context) (finder, error)
	row(record) Row
}

// finder visits the new and the changed rows of a large table. values are those of the latest requests.
type finder func(ctx context.Context, values []string, thorough bool, visit visitor) error

// tracked is a table as it was last read.
type tracked struct {
	Table
	source   source
	young    bool // created since the first read of its database
	prepared bool
	find     finder         // of a partial table
	rows     map[uint64]Row // by their sums, so that a row is decoded only once
	changed  bool           // ever
	version  string         // of the database
	thorough bool
	err      error
}

// due reports whether the table must be read again. version is empty if the database has none.
func (t *tracked) due(c *changes, version string, thorough bool) bool {
	switch {
	case t.rows == nil || t.failed():
		return true
	case version != "" && version == t.version:
		return thorough && t.Partial && !t.thorough
	}
	return thorough || t.changed || c.touch(t.Name)
}

func (t *tracked) failed() bool { return t.err != nil && !errors.Is(t.err, errIncomplete) }

func (t *tracked) prepare(ctx context.Context) error {
	large, err := t.source.prepare(ctx)
	if t.Partial = large && !t.young; t.Partial && err == nil {
		t.find, err = t.source.follow(ctx)
	}
	t.prepared = err == nil
	return err
}

func (t *tracked) refresh(ctx context.Context, c *changes, version string, thorough bool) {
	var rows []Row
	known := make(map[uint64]Row, len(t.rows))
	visit := func(r record) error {
		sum := r.sum()
		row, seen := t.rows[sum]
		if !seen {
			row, t.changed = t.source.row(r), t.rows != nil || t.young
		}
		if known[sum], rows = row, append(rows, row); len(rows) > mostRows {
			return errTooMany
		}
		return nil
	}
	if t.Partial && t.prepared {
		t.err = t.find(ctx, c.values, thorough, visit)
	} else if t.err = nil; !t.prepared {
		t.err = t.prepare(ctx)
	}
	if !t.Partial && t.err == nil {
		t.err = t.source.all(ctx, visit)
	}
	if !t.failed() {
		t.changed = t.changed || len(rows) != len(t.Rows) && t.rows != nil
		t.Rows, t.rows, t.version, t.thorough = slices.Clip(rows), known, version, thorough
	}
}

func (t *tracked) report(r *result) {
	if t.err != nil {
		r.fail(t.Name, fmt.Errorf("read the table: %w", t.err))
	}
	if !t.failed() {
		r.tables = append(r.tables, t.Table)
	}
}
