package sqlitecopy

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
)

// The first byte of a page in a table with rowids.
const interiorPage, leafPage = 5, 13

// Leaf is a page of rows. Equal leaves have equal content.
type Leaf struct {
	From, To int64 // bounds of the rowids
	sum      uint64
}

// Clone returns a copy of the mirror's present state. It must not be updated.
func (m *Mirror) Clone() (*Mirror, error) {
	c := &Mirror{pageSize: m.pageSize, sums: slices.Clone(m.sums)}
	err := c.create()
	if err == nil {
		_, err = io.Copy(c.copy, io.NewSectionReader(m.copy, 0, math.MaxInt64))
	}
	if err != nil {
		c.Close()
		return nil, fmt.Errorf("copy the database: %w", err)
	}
	return c, nil
}

// beginning returns the first bytes of a page. A missing page has zeros.
func (m *Mirror) beginning(page, size int) []byte {
	b := make([]byte, size)
	fill(m.copy, b, page*m.pageSize)
	return b
}

// Changed returns the leaves of a table that differ from those of an earlier state. root is the table's rootpage.
func (m *Mirror) Changed(earlier *Mirror, root int) (leaves []Leaf, err error) {
	left := len(m.sums) // ends the walk in a damaged tree
	var walk func(page int, isLeaf bool, from, to int64)
	walk = func(page int, isLeaf bool, from, to int64) {
		if left--; page <= 0 || page >= len(m.sums) || left < 0 {
			err = errors.New("the table's pages are damaged")
		} else if !isLeaf {
			children, bounds := m.children(page)
			lowest := m.beginning(children[0], 1)[0] == leafPage // all leaves have the same depth
			for i, bound := range append(bounds, to) {
				walk(children[i], lowest, from, bound)
				from = bound + 1
			}
		} else if page >= len(earlier.sums) || m.sums[page] != earlier.sums[page] {
			leaves = append(leaves, Leaf{from, to, m.sums[page]})
		}
	}
	walk(root-1, m.beginning(root-1, 1)[0] == leafPage, math.MinInt64, math.MaxInt64)
	return leaves, err
}

// Without returns the leaves whose content others lacks.
func Without(leaves, others []Leaf) []Leaf {
	sums := make(map[uint64]bool, len(others))
	for _, other := range others {
		sums[other.sum] = true
	}
	return slices.DeleteFunc(slices.Clone(leaves), func(l Leaf) bool { return sums[l.sum] })
}

// children returns the pages below an interior page, and the highest rowid of each but the last.
func (m *Mirror) children(page int) (pages []int, bounds []int64) {
	const header, longestCell = 12, 13
	b := m.beginning(page, m.pageSize+longestCell)
	cells := int(binary.BigEndian.Uint16(b[3:]))
	if b[0] != interiorPage || header+2*cells > m.pageSize {
		return []int{-1}, nil
	}
	for i := range cells {
		cell := b[int(binary.BigEndian.Uint16(b[header+2*i:]))%m.pageSize:]
		pages, bounds = append(pages, integer(cell)-1), append(bounds, varint(cell[4:]))
	}
	return append(pages, integer(b[8:])-1), bounds
}

func varint(b []byte) (n int64) {
	for _, c := range b[:8] {
		if n = n<<7 | int64(c&0x7f); c < 0x80 {
			return n
		}
	}
	return n<<8 | int64(b[8])
}

// Overwritten reports whether a value that is longer than a page may have changed on its own pages, which leaves its leaf as
// it was. The further pages of such a value begin with the number of the next one, as the list of free pages does.
func (m *Mirror) Overwritten(earlier *Mirror) bool {
	return m.hasChangedOverflow(earlier, func(next, was []byte) bool { return next[0] == 0 && bytes.Equal(next, was) })
}

// LongValuesDiffer is the cautious form of Overwritten. It also holds if a further page of a long value has been reused.
func (m *Mirror) LongValuesDiffer(earlier *Mirror) bool {
	return m.hasChangedOverflow(earlier, func(next, was []byte) bool { return next[0] == 0 && was[0] == 0 })
}

// hasChangedOverflow passes the first bytes of each changed page that is in use in both states to a function.
func (m *Mirror) hasChangedOverflow(earlier *Mirror, matches func(next, was []byte) bool) bool {
	if m.pageSize != earlier.pageSize {
		return false // every leaf differs
	}
	free := earlier.freePages()
	maps.Copy(free, m.freePages())
	for page := range min(len(m.sums), len(earlier.sums)) {
		if isChanged := m.sums[page] != earlier.sums[page] && !free[page]; isChanged && matches(m.beginning(page, 4), earlier.beginning(page, 4)) {
			return true
		}
	}
	return false
}

func (m *Mirror) freePages() map[int]bool {
	free := map[int]bool{}
	for trunk := integer(m.beginning(0, 36)[32:]) - 1; trunk > 0 && !free[trunk]; {
		b := m.beginning(trunk, m.pageSize)
		for i := range min(integer(b[4:]), len(b)/4-2) {
			free[integer(b[8+4*i:])-1] = true
		}
		free[trunk], trunk = true, integer(b)-1
	}
	return free
}
