package footprint

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
)

// Result is the state of a message.
type Result struct {
	// Times is 0 if a part of the footprint is missing or wrong, and else how often the work was done.
	Times       int
	Begun       bool     // some of the footprint is there
	Differences []string // TABLE or TABLE.COLUMN
}

// Compare compares the rows of a message with the footprint, and remembers which parts the message has reached.
func (f *Footprint) Compare(s Snapshot, number string) (r Result) {
	least, most := 1, 1
	for _, p := range inOrder(f.parts) {
		pt := f.parts[p]
		found, times := f.compareIn(s, p, number)
		_, had := pt.reached[number]
		if had || times > 0 {
			pt.reached[number] = times > 0
		}
		if pt.unseen[number] || times == 0 && pt.ages && had {
			continue
		}
		r.Begun = r.Begun || pt.begun(s[p].traceOf(number)) || s.rows(number, pt.also) > 0
		r.Differences, least, most = append(r.Differences, found...), min(least, times), max(most, times)
	}
	for _, p := range f.strays(s, number) {
		if s[p].Kind != scenario.ProbeFile { // no program can remove its temporary files in a crash
			r.Differences = append(r.Differences, p.Name)
		}
	}
	r.Times = least * most
	return r
}

// strays returns the tables in which a message has rows although other messages leave none.
func (f *Footprint) strays(s Snapshot, number string) (places []TableID) {
	for p, t := range s {
		if t.own[number] != nil && f.parts[p] == nil && !f.free[p] && !f.baseline.Exempt(p, "") {
			places = append(places, p)
		}
	}
	slices.SortFunc(places, func(a, b TableID) int { return cmp.Compare(a.Name, b.Name) })
	return places
}

// begun reports whether a trace differs from that of a message which the program has never seen.
func (pt *part) begun(got trace) bool {
	for column := range pt.values {
		if got.values[column] != pt.blank.values[column] {
			return true
		}
	}
	return got.rows != pt.blank.rows
}

// compareIn is Compare for one table.
func (f *Footprint) compareIn(s Snapshot, p TableID, number string) (found []string, times int) {
	pt, got := f.parts[p], s[p].traceOf(number)
	if rows := got.rows + s.rows(number, pt.also); rows != pt.rows {
		return []string{p.Name}, timesOf(float64(pt.blank.rows), float64(pt.rows), float64(rows))
	}
	if got.rows != pt.rows || len(got.values) == 0 { // the rows have moved, or are mentions in a list
		return nil, 1
	}
	least, most := 1, 1
	for _, column := range slices.Sorted(maps.Keys(pt.values)) {
		usual, is, blank := pt.values[column], got.values[column], pt.blank.values[column]
		if is == usual || !f.confirmed && is != blank {
			continue
		}
		times = repetitions(blank, usual, is)
		found = append(found, p.with(column))
		least, most = min(least, times), max(most, times)
	}
	return found, least * most
}

// repetitions is timesOf for values. A text that differs is wrong, and never too much.
func repetitions(blank, usual, is string) int {
	from, _ := store.AmountOf(blank)
	to, isAmount := store.AmountOf(usual)
	if got, ok := store.AmountOf(is); ok && isAmount {
		return timesOf(from, to, got)
	}
	return 0
}

// timesOf returns how often the work must have been done to give an unusual amount, or 0 if the amount falls short.
func timesOf(blank, usual, got float64) int {
	const most = 1000
	if blank == usual { // such as a count of retries
		blank--
	}
	if times := (got - blank) / (usual - blank); times > 1 {
		return int(min(most, math.Ceil(times)))
	}
	return 0
}
