package store

import (
	"bufio"
	"cmp"
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"math"
	"os"
	"slices"

	"github.com/mqlab/mqlab/scenario"
)

// SavedTable is an earlier state of a large table on an SQL server. Its rows stay in a file, divided into blocks, so that
// a comparison reads only the blocks that may have changed. Several goroutines may use it at once.
type SavedTable struct {
	table *sqlTable // decodes the records
	block string
	file  *os.File
	index []blockStart // sorted
}

// blockStart is the place in the file where some consecutive records of a block begin.
type blockStart struct {
	sum    uint64 // of the block's name
	offset int64
}

// Suspects names the blocks of a saved table that may have changed.
type Suspects struct {
	Blocks []string
	Query  string // lists further blocks; may be empty
	// Where is a condition on the table t. It selects all present rows of those blocks, and may select other whole blocks.
	Where string
}

// SaveTable writes a table to a new file. block is an SQL expression for the name of the block of a row t.
func SaveTable(ctx context.Context, p scenario.Probe, name, block, path string) (_ *SavedTable, err error) {
	s := &SavedTable{block: block}
	if s.file, err = os.Create(path); err != nil {
		return nil, err
	}
	out := bufio.NewWriter(s.file)
	var offset int64
	var encoded []byte
	err = withTable(ctx, p, name, func(t *sqlTable) error {
		s.table = t
		return t.scanBlocks(ctx, block, "true", func(r record) error {
			if sum := maphash.String(seed, r[0]); len(s.index) == 0 || s.index[len(s.index)-1].sum != sum {
				s.index = append(s.index, blockStart{sum, offset})
			}
			encoded = r.appendTo(encoded[:0])
			offset += int64(len(encoded))
			_, err := out.Write(encoded)
			return err
		})
	})
	if err = cmp.Or(err, out.Flush()); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	slices.SortFunc(s.index, func(a, b blockStart) int { return cmp.Compare(a.sum, b.sum) })
	return s, nil
}

// Close keeps the file.
func (s *SavedTable) Close() error { return s.file.Close() }

// Change compares the table with its present state. Without suspects, it reads every row.
func (s *SavedTable) Change(ctx context.Context, p scenario.Probe, suspects *Suspects) (c Change, err error) {
	err = withTable(ctx, p, s.table.Name, func(t *sqlTable) (err error) {
		before, after := s.all, func(visit visitor) error { return t.scan(ctx, "", nil, visit) }
		if suspects != nil && slices.Equal(t.Columns, s.table.Columns) {
			if before, after, err = s.streamsOf(ctx, t, *suspects); err != nil {
				return withLimit(err, "its changed parts have")
			}
		}
		c, err = changeOf(s.table, t, before, after)
		return err
	})
	return c, err
}

// streamsOf returns the saved and the present records of the suspected blocks.
func (s *SavedTable) streamsOf(ctx context.Context, t *sqlTable, suspects Suspects) (before, after stream, err error) {
	var present, listed []record
	if suspects.Query != "" {
		listed, err = t.in.records(ctx, suspects.Query)
	}
	if err = cmp.Or(err, t.scanBlocks(ctx, s.block, suspects.Where, collect(&present))); err != nil {
		return nil, nil, err
	}
	blocks := slices.Clone(suspects.Blocks)
	for _, r := range slices.Concat(listed, present) {
		blocks = append(blocks, r[0])
	}
	blocks = slices.Compact(slices.Sorted(slices.Values(blocks)))
	before = func(visit visitor) (err error) {
		for _, name := range blocks {
			err = cmp.Or(err, s.readBlock(name, visit))
		}
		return err
	}
	after = func(visit visitor) (err error) {
		for _, r := range present {
			err = cmp.Or(err, visit(r[1:]))
		}
		return err
	}
	return before, after, nil
}

func (s *SavedTable) all(visit visitor) error {
	return s.readFrom(0, func(string) bool { return true }, visit)
}

func (s *SavedTable) readBlock(name string, visit visitor) (err error) {
	sum := maphash.String(seed, name)
	i, _ := slices.BinarySearchFunc(s.index, sum, func(b blockStart, sum uint64) int { return cmp.Compare(b.sum, sum) })
	for ; i < len(s.index) && s.index[i].sum == sum && err == nil; i++ {
		err = s.readFrom(s.index[i].offset, func(block string) bool { return block == name }, visit)
	}
	return err
}

// readFrom visits the records from an offset on, for as long as their blocks are wanted.
func (s *SavedTable) readFrom(offset int64, wanted func(block string) bool, visit visitor) error {
	in := bufio.NewReader(io.NewSectionReader(s.file, offset, math.MaxInt64-offset))
	r := make(record, 1+len(s.table.keys)+len(s.table.Columns))
	for {
		switch err := r.readFrom(in); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("read the snapshot: %w", err)
		case !wanted(r[0]):
			return nil
		}
		if err := visit(r[1:]); err != nil {
			return err
		}
	}
}

func (r record) appendTo(b []byte) []byte {
	for _, field := range r {
		b = append(binary.AppendUvarint(b, uint64(len(field))), field...)
	}
	return b
}

func (r record) readFrom(in *bufio.Reader) error {
	for i := range r {
		length, err := binary.ReadUvarint(in)
		if err != nil {
			return err
		}
		field := make([]byte, length)
		if _, err := io.ReadFull(in, field); err != nil {
			return err
		}
		r[i] = string(field)
	}
	return nil
}

// scanBlocks visits the records that meet a condition, each with the name of its block before it.
func (t *sqlTable) scanBlocks(ctx context.Context, block, condition string, visit visitor) error {
	query := "SELECT " + block + ", " + t.selection()[len("SELECT "):] + t.quoted + " t WHERE " + condition
	return t.in.query(ctx, query, nil, func([]*sql.ColumnType) {}, visit)
}

// tableLister is the reader of an SQL server.
type tableLister interface {
	withTables(ctx context.Context, use func([]*sqlTable) error) error
}

// withTable calls use with a table of an SQL server, in a transaction.
func withTable(ctx context.Context, p scenario.Probe, name string, use func(*sqlTable) error) error {
	r, err := open(ctx, p)
	if err != nil {
		return err
	}
	defer r.close()
	return r.(tableLister).withTables(ctx, func(tables []*sqlTable) error {
		i := slices.IndexFunc(tables, func(t *sqlTable) bool { return t.Name == name })
		if i < 0 {
			return errors.New("the table is gone")
		}
		if err := tables[i].describe(ctx); err != nil {
			return err
		}
		return use(tables[i])
	})
}
