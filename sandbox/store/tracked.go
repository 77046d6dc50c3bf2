package store

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
)

var (
	errTooMany = errors.New("there is too much data")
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
	// prepare precedes the first read, and measures the table. It may stop measuring above largestWhole.
	prepare(ctx context.Context) (size, error)
	// digest returns a text that changes with any row. It must not rest on statistics, which lag.
	digest(ctx context.Context) (string, error)
	all(ctx context.Context, visit visitor) error
	// follow returns a function that finds the rows that were added or changed from now on.
	follow(ctx context.Context) (finder, error)
	row(record) Row
}

// finder visits the new and the changed rows of a large table. values are those of the latest requests.
type finder func(ctx context.Context, values []string, thorough bool, visit visitor) error

// tracked is a table as it was last read. An older table that no request has named is dormant, unless it fits into
// the spare room: it is partial and has no rows until its digest changes, and from then on it is read whole.
type tracked struct {
	Table
	source   source
	young    bool // created since the first read of its database
	prepared bool
	room     *size          // the spare room of its database
	dormant  string         // the digest of a dormant table
	find     finder         // of a large table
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
		return thorough && t.find != nil && !t.thorough
	}
	return thorough || t.changed || c.touch(t.Name)
}

func (t *tracked) failed() bool { return t.err != nil && !errors.Is(t.err, errIncomplete) }

func (t *tracked) prepare(ctx context.Context, c *changes) error {
	older, err := t.source.prepare(ctx)
	switch {
	case err != nil, t.young:
	case older.exceeds(largestWhole):
		t.find, err = t.source.follow(ctx)
		t.Partial = err == nil
	case !c.name(t.Name) && !t.room.take(older):
		t.dormant, err = t.source.digest(ctx)
		t.Partial = err == nil
	}
	t.prepared = err == nil
	return err
}

// read visits the rows that are to be kept.
func (t *tracked) read(ctx context.Context, c *changes, thorough bool, visit visitor) error {
	switch {
	case !t.prepared:
		if err := t.prepare(ctx, c); err != nil || t.Partial {
			return err
		}
	case t.dormant != "":
		if now, err := t.source.digest(ctx); err != nil || now == t.dormant {
			return err
		}
		t.dormant, t.Partial, t.changed = "", false, true
	case t.Partial:
		return t.find(ctx, c.values, thorough, visit)
	}
	return t.source.all(ctx, visit)
}

func (t *tracked) refresh(ctx context.Context, c *changes, version string, thorough bool) {
	var rows []Row
	known, room := make(map[uint64]Row, len(t.rows)), mostKept
	visit := func(r record) error {
		sum := r.sum()
		row, seen := t.rows[sum]
		if !seen {
			row, t.changed = t.source.row(r), t.rows != nil || t.young
		}
		known[sum], rows = row, append(rows, row)
		if !room.take(r.size()) {
			return errTooMany
		}
		return nil
	}
	t.err = t.read(ctx, c, thorough, visit)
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
