package store

// size measures rows, or limits them.
type size struct{ rows, bytes int }

const (
	largeTable = 5000
	mostRows   = 200_000
)

var (
	// largestWhole is the size at the first read above which a table stays partial.
	largestWhole = size{largeTable, 16 << 20}
	// mostKept bounds what is kept of a table.
	mostKept = size{mostRows, 256 << 20}
	// spareRoom bounds what is kept of all tables of a database that the program is not known to change.
	spareRoom = size{1000, 256 << 10}
)

func (s size) exceeds(limit size) bool { return s.rows > limit.rows || s.bytes > limit.bytes }

// take makes some room smaller, and reports whether there was enough.
func (s *size) take(part size) bool {
	if part.exceeds(*s) {
		return false
	}
	s.rows, s.bytes = s.rows-part.rows, s.bytes-part.bytes
	return true
}

func (r record) size() size {
	s := size{rows: 1}
	for _, field := range r {
		s.bytes += len(field)
	}
	return s
}
