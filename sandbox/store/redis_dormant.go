package store

import (
	"maps"
	"slices"
)

// chooseDormant drops the rows of the families that no command has named and that do not fit into the spare room.
func (s *redisReader) chooseDormant(c *changes) {
	sizes, named, room := map[string]size{}, map[string]bool{}, spareRoom
	for _, k := range s.order {
		total := sizes[k.family]
		for _, row := range k.rows {
			total = size{total.rows + 1, total.bytes + record(slices.Collect(maps.Values(row.Values))).size().bytes}
		}
		sizes[k.family], named[k.family] = total, named[k.family] || c.names[k.name]
	}
	s.dormant = s.sums()
	for _, family := range slices.Sorted(maps.Keys(sizes)) {
		if named[family] || room.take(sizes[family]) {
			delete(s.dormant, family)
		}
	}
	for _, k := range s.order {
		if _, dormant := s.dormant[k.family]; dormant {
			k.rows = nil
		}
	}
}

// wake reports whether a dormant family has changed. The next fetch then makes all its rows.
func (s *redisReader) wake() (woken bool) {
	sums := s.sums()
	for _, k := range s.order {
		if first, dormant := s.dormant[k.family]; dormant && first != sums[k.family] {
			k.sum, woken = 0, true
		}
	}
	maps.DeleteFunc(s.dormant, func(family string, first uint64) bool { return first != sums[family] })
	return woken
}

func (s *redisReader) sums() map[string]uint64 {
	sums := map[string]uint64{}
	for _, k := range s.order {
		sums[k.family] = sums[k.family]*31 + k.sum
	}
	return sums
}
