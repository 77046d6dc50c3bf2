// Package sqlitecopy keeps a private copy of the committed state of a SQLite database.
//
// A reader of a database takes locks, and a program without a busy timeout fails on the first lock that it meets.
// The copy is therefore made without locks. The files of one instant are what a crash would leave, and the mirror
// recovers them as SQLite would. The format is described at https://www.sqlite.org/fileformat2.html.
package sqlitecopy

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/mqlab/mqlab/internal/tempdir"
)

// lockTimeout is how long Update waits for a program that writes without a journal file.
const lockTimeout = 5 * time.Second

// ErrNoRoom means that the copy cannot be written.
var ErrNoRoom = errors.New("no room for a temporary file")

var seed = maphash.MakeSeed()

// Mirror is the copy of a database. Pages count from 0 here, and from 1 in the file format.
type Mirror struct {
	Version int // rises when the copy may have changed

	source   string
	remove   func() error // removes the folder of the copy
	copy     *os.File
	pageSize int
	sums     []uint64 // of the pages in the copy
	stamps   [3]Stamp // of the database, its journal and its log, before the latest update
	scanned  Stamp    // of the database, before it was last read whole
	patched  []int    // the pages that came from the journal or the log
}

// New returns an empty mirror of a database.
func New(path string) *Mirror { return &Mirror{source: path} }

// Follow gives the database another path, as a new mount does.
func (m *Mirror) Follow(path string) { m.source = path }

// Path returns the file of an updated mirror. A connection to it must not outlast the next update.
func (m *Mirror) Path() string { return m.copy.Name() }

// Sum returns a checksum of some pages, which count from 1.
func (m *Mirror) Sum(pages []int) (sum uint64) {
	for _, page := range pages {
		if page <= len(m.sums) {
			sum = sum*31 + m.sums[page-1]
		}
	}
	return sum
}

// Close removes the copy.
func (m *Mirror) Close() {
	if m.copy != nil {
		_ = errors.Join(m.copy.Close(), m.remove()) // temporary files
	}
}

func (m *Mirror) create() error {
	dir, remove, err := tempdir.New()
	if err != nil {
		dir, remove, err = tempdir.In(tempdir.Memory)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNoRoom, err)
	}
	if m.copy, err = os.Create(filepath.Join(dir, "db")); err != nil {
		return errors.Join(err, remove())
	}
	m.remove = remove
	return nil
}

// Update copies the pages that have changed.
func (m *Mirror) Update(ctx context.Context) error {
	path, err := realFile(m.source)
	if err == nil && m.copy == nil {
		err = m.create()
	}
	stamps := [...]Stamp{StampOf(path), StampOf(path + "-journal"), StampOf(path + "-wal")}
	if err == nil && !slices.EqualFunc(m.stamps[:], stamps[:], Stamp.Holds) {
		m.Version++
		err = m.await(ctx, path)
	}
	if err != nil {
		return fmt.Errorf("copy the database: %w", err)
	}
	m.stamps = stamps
	return nil
}

// await repeats the copy until its pages belong to one instant.
func (m *Mirror) await(ctx context.Context, path string) error {
	var previous []uint64
	for start, pass := time.Now(), 0; pass < 3 || ctx.Err() == nil && time.Since(start) < lockTimeout; pass++ {
		header := head(path + "-wal") // changes when the log starts again
		if err := cmp.Or(m.scan(path), m.patch(path+"-journal", journalPages), m.patch(path+"-wal", logPages)); err != nil {
			return err
		}
		// The log was read after the database, so the log has every page of a checkpoint in between.
		if header != nil && bytes.Equal(header, head(path+"-wal")) || previous != nil && slices.Equal(previous, m.sums) {
			return nil
		}
		previous = append([]uint64{}, m.sums...)
		if StampOf(path+"-journal").Info == nil && StampOf(path+"-wal").Info == nil && writing(path) {
			previous = nil
			time.Sleep(time.Millisecond)
		}
	}
	return errors.New("the database is locked, or changes all the time")
}

// scan makes the copy equal to the database's main file.
func (m *Mirror) scan(path string) error {
	stamp := StampOf(path)
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // read-only
	size, err := f.Seek(0, io.SeekEnd)
	if pageSize := pageSizeOf(head(path)); pageSize != m.pageSize {
		m.pageSize, m.sums = pageSize, nil
	}
	pages, buffer := (int(size)+m.pageSize-1)/m.pageSize, make([]byte, 64*m.pageSize)
	from := 0
	if m.scanned.Holds(stamp) {
		from = len(m.sums)
		for _, page := range m.patched {
			err = cmp.Or(err, m.take(f, page*m.pageSize, page, buffer[:m.pageSize]))
		}
	}
	for page := from; page < pages && err == nil; page += len(buffer) / m.pageSize {
		err = m.take(f, page*m.pageSize, page, buffer)
	}
	if err != nil {
		return err
	}
	m.scanned, m.patched = stamp, nil
	return m.resize(pages)
}

func pageSizeOf(header []byte) int {
	const smallest, largest = 512, 1 << 16 // the largest is stored as 1
	if header == nil {
		return smallest
	}
	return min(largest, max(smallest, int(header[16])<<8|int(header[17])<<16))
}

// take copies as many pages as fit into the buffer, from an offset of a file.
func (m *Mirror) take(f *os.File, offset, page int, buffer []byte) error {
	n, err := f.ReadAt(buffer, int64(offset))
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	for data := range slices.Chunk(buffer[:n], m.pageSize) {
		m.grow(page + 1)
		if sum := maphash.Bytes(seed, data); sum != m.sums[page] {
			if _, err := m.copy.WriteAt(data, int64(page*m.pageSize)); err != nil {
				return fmt.Errorf("%w: %w", ErrNoRoom, err)
			}
			m.sums[page] = sum
		}
		page++
	}
	return nil
}

func (m *Mirror) grow(pages int) {
	m.sums = append(m.sums, make([]uint64, max(0, pages-len(m.sums)))...)
}

func (m *Mirror) resize(pages int) error {
	m.grow(pages)
	m.sums = m.sums[:pages]
	return m.copy.Truncate(int64(pages * m.pageSize))
}
