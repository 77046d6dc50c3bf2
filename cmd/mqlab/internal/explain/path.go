package explain

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/steps"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/history"
)

// none is the position of a moment that the path lacks.
const none = steps.None

// path is the work for a single message without a fault.
type path struct {
	one   moment.Line // with frames
	unit  [][]int     // of each moment
	sites []history.Site
}

func newPath(h *history.History) path {
	p := path{one: slices.Clone(h.Profile.One), unit: make([][]int, len(h.Profile.One)), sites: h.Sites}
	for _, unit := range units.Of(p.one) {
		for _, i := range unit.Positions {
			p.unit[i] = unit.Positions
			if p.head(i) == i {
				p.one[i].Stack = h.FramesAt(i)
			}
		}
	}
	return p
}

// head returns the moment that another moment only completes, or else that moment itself. An HTTP body follows its
// header, and so does the last page of a commit in SQLite's write-ahead log.
func (p path) head(at int) int {
	switch {
	case at <= 0:
	case p.one[at].Rest:
		return p.unit[at][0]
	case p.one[at-1].Commits() && p.one[at].Target == p.one[at-1].Target+"-wal":
		return at - 1
	}
	return at
}

// lasts reports whether a moment completes a piece of work.
func lasts(m moment.Moment) bool { return m.TakesEffect() && !m.InTransaction && !m.Chore }

// neighbour returns the nearest lasting moment of the same handler or relay. direction is 1 or -1.
func (p path) neighbour(at, direction int) int {
	for i := at + direction; i >= 0 && i < len(p.one) && !p.one[i].Arrives(); i += direction {
		if lasts(p.one[i]) && p.one[i].Relayed == p.one[at].Relayed {
			return i
		}
	}
	return none
}

// acksFirst reports whether the program settles a message before it has done anything.
func (p path) acksFirst() bool {
	first := slices.IndexFunc(p.one, lasts)
	return first >= 0 && p.only(moment.Moment.Settles) == first
}

// choreBeforeWork returns the last request to a job queue between a delivery and the first work, or none.
func (p path) choreBeforeWork() int {
	for i, m := range slices.Backward(p.one[:max(0, slices.IndexFunc(p.one, lasts))]) {
		if m.Chore && !m.Reads && !m.Background {
			return i
		}
	}
	return none
}

// handler counts the arrivals up to a moment.
func (p path) handler(at int) int {
	return len(slices.DeleteFunc(slices.Clone(p.one[:at]), func(m moment.Moment) bool { return !m.Arrives() }))
}

// only returns the first moment that matches, unless another match may come from another line.
func (p path) only(matches func(moment.Moment) bool) int {
	found := none
	for i, m := range p.one {
		switch {
		case m.Background || !matches(m):
		case found == none:
			found = i
		case m.Stack == nil || fmt.Sprint(m.Stack) != fmt.Sprint(p.one[found].Stack):
			return none
		}
	}
	return found
}

// own returns a stack without the wrappers through which several lines write.
func (p path) own(frames []moment.Frame) []moment.Frame {
	return frames[history.Telling(p.sites, frames):]
}

// frames returns the frames of a beat. If a commit has no line, the latest change of its transaction stands in.
func (p path) frames(b beat) []moment.Frame {
	own := p.one[b.at].Stack
	if b.statement || len(own) > 0 {
		return own
	}
	for _, i := range slices.Backward(p.unit[b.at]) {
		if m := p.one[i]; m.Changes() && len(m.Stack) > 0 {
			return m.Stack
		}
	}
	return nil
}

func (p path) place(b beat) *moment.Frame {
	frames := p.own(p.frames(b))
	if len(frames) == 0 || frames[0].Line == 0 {
		return nil
	}
	return &moment.Frame{File: frames[0].File, Line: frames[0].Line, Function: frames[0].Function}
}

// culprit is place for a beat that is to blame. A statement says more than its commit if the transaction has run again,
// or if the commit only ends a block.
func (p path) culprit(b beat) *moment.Frame {
	if at := p.lastChange(b); at != none && (b.state == ranAgain || p.encloses(b, at)) {
		return cmp.Or(p.place(beat{at: at, statement: true}), p.place(b))
	}
	return p.place(b)
}

// encloses reports whether a commit comes from the head of the block in which a statement stands.
func (p path) encloses(commit beat, statement int) bool {
	head, inner := p.own(p.frames(commit)), p.own(p.one[statement].Stack)
	if len(head) == 0 || head[0].File != inner[0].File {
		return false
	}
	sameCaller := fmt.Sprint(head[1:min(2, len(head))]) == fmt.Sprint(inner[1:min(2, len(inner))])
	return sameCaller && head[0].Line < inner[0].Line
}

// beginning returns the first change of a step that has a line.
func (p path) beginning(s steps.Step) beat {
	for _, i := range s.Positions {
		if m := p.one[i]; m.Changes() && len(m.Stack) > 0 {
			return beat{i, "missing", m.Verb == moment.Send}
		}
	}
	return beat{at: p.head(s.At), state: "missing"}
}

// placeOfStatement returns the line of a moment of a fault, if the path has only one line for such a moment.
func (p path) placeOfStatement(m moment.Moment) *moment.Frame {
	at := p.only(func(o moment.Moment) bool {
		return units.Kind(o) == units.Kind(m) && o.Part == m.Part && (!m.Commits() || o.Within == m.Within)
	})
	if at == none {
		return nil
	}
	return p.place(beat{at: at, statement: true})
}

// identity is the same for beats from the same code.
func (p path) identity(b beat) string {
	if place := p.place(b); place != nil {
		return place.String()
	}
	earlier := units.Count(p.one[:b.at])[units.Kind(p.one[b.at])]
	return fmt.Sprintf("%s (no. %d)", moment.General(p.step(b).Text), earlier+1)
}

func (p path) step(b beat) report.Step {
	if b.at == none {
		return report.Step{Text: b.state, Gap: true}
	}
	var unit moment.Line
	for _, i := range p.unit[b.at] {
		unit = append(unit, p.one[i])
	}
	m, frames := p.one[b.at], p.own(p.frames(b))
	s := report.Step{State: b.state, Text: steps.Describe(unit), Frames: frames[:min(len(frames), 2)]}
	if b.statement && m.Operation != "" {
		s.Text = m.Operation
	} else if at := p.lastChange(b); at != none {
		s.Change = &p.own(p.one[at].Stack)[0]
	}
	return s
}

// lastChange returns the latest statement of a commit's transaction that the commit's own line does not show, or none.
func (p path) lastChange(commit beat) int {
	if !p.one[commit.at].Commits() {
		return none
	}
	for _, i := range slices.Backward(p.unit[commit.at]) {
		if m := p.one[i]; m.Changes() && len(m.Stack) > 0 && fmt.Sprint(m.Stack) != fmt.Sprint(p.frames(commit)) {
			return i
		}
	}
	return none
}
