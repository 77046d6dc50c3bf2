package steps

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
)

// Path is the work for a single message without a fault. Its methods take and return positions in One.
type Path struct {
	One  moment.Line // with frames
	Unit [][]int     // for each moment, the positions of its unit
}

// NewPath returns the path of a line. framesAt returns the frames of a position, or nil.
func NewPath(one moment.Line, framesAt func(int) []moment.Frame) Path {
	p := Path{One: slices.Clone(one), Unit: make([][]int, len(one))}
	for _, unit := range units.Of(p.One) {
		for _, i := range unit.Positions {
			p.Unit[i] = unit.Positions
			if p.Head(i) == i {
				p.One[i].Stack = framesAt(i)
			}
		}
	}
	return p
}

// Head returns the moment that another moment only completes, or else that moment itself. An HTTP body follows its
// header, and so does the last page of a commit in SQLite's write-ahead log.
func (p Path) Head(at int) int {
	switch {
	case at <= 0:
		return at
	case p.One[at].Rest:
		return p.Unit[at][0]
	case p.One[at-1].Commits() && p.One[at].Target == p.One[at-1].Target+"-wal":
		return at - 1
	}
	return at
}

// Handler counts the arrivals up to a moment.
func (p Path) Handler(at int) int {
	return len(slices.DeleteFunc(slices.Clone(p.One[:at]), func(m moment.Moment) bool { return !m.Arrives() }))
}

// Only returns the first moment that matches, or None if another match may come from another source line.
func (p Path) Only(matches func(moment.Moment) bool) int {
	found := None
	for i, m := range p.One {
		if m.Background || !matches(m) {
			continue
		}
		if found == None {
			found = i
		} else if m.Stack == nil || fmt.Sprint(m.Stack) != fmt.Sprint(p.One[found].Stack) {
			return None
		}
	}
	return found
}
