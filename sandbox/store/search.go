package store

import (
	"cmp"
	"context"
	"errors"
	"slices"
)

const (
	mostOlder = 4_000_000 // rows whose sums are kept
	// The scans in a row that must confirm the guess, if they are cheap and if they are not.
	cheapProofs, dearProofs = 8, 2
	mostMisses              = 3 // after which a dear scan waits for a thorough read
)

// search finds the new and the changed rows of a large table. A scan finds them all, but is slow. A guess asks the
// indexes for the table's end, for the rows that were found before, and for the keys among the requests' values.
// Once scans have confirmed the guess, only a thorough read scans.
type search struct {
	scan   func(context.Context, visitor) error
	cheap  bool // the server leaves the older rows out of a scan
	end    func(context.Context, visitor) error
	byKeys func(ctx context.Context, known, values []string, visit visitor) error
	key    func(record) string

	older          []uint64        // the sorted sums of the first scan
	touched        map[string]bool // by key; such a row stays even if it gets its old values back
	known          []string        // the first fields of the found rows that are not at the end
	proofs, misses int
}

func (s *search) start(ctx context.Context) (finder, error) {
	s.touched = map[string]bool{}
	err := s.scan(ctx, func(r record) error {
		if s.older = append(s.older, r.sum()); len(s.older) > mostOlder {
			return errTooMany
		}
		return nil
	})
	if errors.Is(err, errTooMany) {
		return func(context.Context, []string, bool, visitor) error { return err }, nil
	}
	slices.Sort(s.older)
	return s.find, err
}

// news returns a visitor that collects the rows that the first scan has not seen.
func (s *search) news(into *[]record) visitor {
	keep := collect(into)
	return func(r record) error {
		key := s.key(r)
		if _, old := slices.BinarySearch(s.older, r.sum()); old && !s.touched[key] {
			return nil
		}
		s.touched[key] = key != ""
		return keep(r)
	}
}

// learn notes the keys of the rows that are not among the found ones, and returns those rows.
func (s *search) learn(found, rows []record) (more []record) {
	sums := make(map[uint64]bool, len(found))
	for _, r := range found {
		sums[r.sum()] = true
	}
	for _, r := range rows {
		if !sums[r.sum()] {
			more, s.known = append(more, r), append(s.known, r[0])
		}
	}
	s.known = distinct(s.known)
	return more
}

// doubts reports whether a scan must check the guess.
func (s *search) doubts() bool {
	if s.cheap {
		return s.proofs < cheapProofs
	}
	return s.proofs < dearProofs && s.misses < mostMisses
}

func (s *search) find(ctx context.Context, values []string, thorough bool, visit visitor) (err error) {
	var found, named, all []record
	if err := cmp.Or(s.end(ctx, s.news(&found)), s.byKeys(ctx, s.known, distinct(values), s.news(&named))); err != nil {
		return err
	}
	found = append(found, s.learn(found, named)...)
	switch {
	case thorough || s.doubts():
		err = s.scan(ctx, s.news(&all))
		if s.proofs++; s.learn(found, all) != nil {
			s.proofs, s.misses = 0, s.misses+1
		}
		found = all
	case !s.cheap && (s.misses >= mostMisses || len(values) == 0): // SQLite and TLS show no values
		err = errIncomplete
	}
	for _, r := range found {
		err = cmp.Or(visit(r), err)
	}
	return err
}
