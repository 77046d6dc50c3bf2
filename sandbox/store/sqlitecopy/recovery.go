package sqlitecopy

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
)

const (
	walHeader     = 32 // bytes
	frameHeader   = 24
	journalHeader = 28
	journalMagic  = "\xd9\xd5\x05\xf9\x20\xa1\x63\xd7"
)

// recovery returns the offsets of the pages in a file that replace those of the database, and the number of pages
// that the database then has. That number is -1 if there is nothing to recover.
type recovery func(f *os.File, pageSize int) (offsets map[int]int, pages int)

// patch applies a journal or a write-ahead log to the copy.
func (m *Mirror) patch(path string, find recovery) error {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // read-only
	offsets, pages := find(f, m.pageSize)
	if pages < 0 {
		return nil
	}
	buffer := make([]byte, m.pageSize)
	for page, offset := range offsets {
		if page >= 0 && page < pages {
			m.patched = append(m.patched, page)
			err = cmp.Or(err, m.take(f, offset, page, buffer))
		}
	}
	return cmp.Or(err, m.resize(pages))
}

func integer(b []byte) int { return int(binary.BigEndian.Uint32(b)) }

func fill(f *os.File, b []byte, offset int) bool {
	_, err := f.ReadAt(b, int64(offset))
	return err == nil
}

// journalPages finds the pages as they were before the unfinished transaction.
func journalPages(f *os.File, pageSize int) (offsets map[int]int, pages int) {
	offsets, pages = map[int]int{}, -1
	if committedElsewhere(f) {
		return nil, pages
	}
	header, record := make([]byte, journalHeader), make([]byte, 4+pageSize+4)
	for at := 0; fill(f, header, at) && string(header[:8]) == journalMagic && integer(header[24:]) == pageSize; {
		sector := max(journalHeader, integer(header[20:]))
		pages, at = integer(header[16:]), at+sector
		for range integer(header[8:]) {
			whole, sum := fill(f, record, at), uint32(integer(header[12:]))
			for i := pageSize - 200; i > 0; i -= 200 {
				sum += uint32(record[4+i])
			}
			if !whole || int(sum) != integer(record[4+pageSize:]) {
				return offsets, pages
			}
			offsets[integer(record)-1] = at + 4
			at += len(record)
		}
		at = (at + sector - 1) / sector * sector
	}
	return offsets, pages
}

// committedElsewhere reports whether a journal ends with the name of a super-journal that is gone. Its removal
// commits a transaction over several databases.
func committedElsewhere(f *os.File) bool {
	const longestPath = 4096
	size, err := f.Seek(0, io.SeekEnd)
	end := make([]byte, 16)
	if err != nil || !fill(f, end, int(size)-len(end)) || string(end[8:]) != journalMagic {
		return false
	}
	name := make([]byte, min(integer(end), longestPath))
	return fill(f, name, int(size)-len(end)-len(name)) && StampOf(string(name)).Info == nil
}

// logPages finds the latest committed version of each page in a write-ahead log.
func logPages(f *os.File, pageSize int) (offsets map[int]int, pages int) {
	offsets, pages = map[int]int{}, -1
	header, frame, open := make([]byte, walHeader), make([]byte, frameHeader+pageSize), map[int]int{}
	if !fill(f, header, 0) {
		return nil, pages
	}
	bigEndian := header[3]&1 == 1
	sum := checksum(0, header[:24], bigEndian)
	for at := walHeader; fill(f, frame, at) && bytes.Equal(frame[8:16], header[16:24]); at += len(frame) {
		sum = checksum(checksum(sum, frame[:8], bigEndian), frame[frameHeader:], bigEndian)
		if sum != binary.BigEndian.Uint64(frame[16:]) {
			break
		}
		open[integer(frame)-1] = at + frameHeader
		if committed := integer(frame[4:]); committed > 0 {
			maps.Copy(offsets, open)
			clear(open)
			pages = committed
		}
	}
	return offsets, pages
}

// checksum continues the checksum of a write-ahead log.
func checksum(sum uint64, data []byte, bigEndian bool) uint64 {
	a, b := uint32(sum>>32), uint32(sum)
	for ; len(data) >= 8; data = data[8:] {
		x, y := binary.LittleEndian.Uint32(data), binary.LittleEndian.Uint32(data[4:])
		if bigEndian {
			x, y = binary.BigEndian.Uint32(data), binary.BigEndian.Uint32(data[4:])
		}
		a += x + b
		b += y + a
	}
	return uint64(a)<<32 | uint64(b)
}
