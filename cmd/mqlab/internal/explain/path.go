package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/history"
)

// none is the position of a moment that the path lacks.
const none = -1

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

// telling returns the index of the first frame that is not a wrapper, through which different lines write.
func (p path) telling(frames []moment.Frame) (index int) {
	for _, s := range p.sites {
		if len(frames) > 1 && len(s.Frames) > 1 && s.Frames[0].String() == frames[0].String() {
			for i := 1; i < min(len(frames), len(s.Frames)); i++ {
				if s.Frames[i].String() != frames[i].String() {
					index = min(cmp.Or(index, i), i)
				}
			}
		}
	}
	return index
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
	frames := p.frames(b)
	if len(frames) == 0 || frames[0].Line == 0 {
		return nil
	}
	f := frames[p.telling(frames)]
	return &moment.Frame{File: f.File, Line: f.Line, Function: f.Function}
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
	m, frames := p.one[b.at], p.frames(b)
	s := report.Step{State: b.state, Text: words(p.one, p.unit[b.at]), Frames: frames[:min(len(frames), max(2, p.telling(frames)+1))]}
	if b.statement && m.Operation != "" {
		s.Text = m.Operation
	} else if m.Commits() {
		s.Change = p.lastChange(b)
	}
	return s
}

// lastChange returns the line of a transaction's latest statement that the commit's own line does not show, or nil.
func (p path) lastChange(commit beat) *moment.Frame {
	for _, i := range slices.Backward(p.unit[commit.at]) {
		if m := p.one[i]; m.Changes() && len(m.Stack) > 0 && fmt.Sprint(m.Stack) != fmt.Sprint(p.frames(commit)) {
			return &m.Stack[p.telling(m.Stack)]
		}
	}
	return nil
}

// words describes a unit, as in "transaction: INSERT seen".
func words(l moment.Line, unit []int) string {
	switch s := units.StepAt(l, unit); s.Kind {
	case "request", "file":
		return cmp.Or(s.Text, s.Kind)
	case "transaction":
		return s.Kind + " (" + s.Text + ")"
	default:
		return strings.TrimSpace(s.Kind + " " + s.Text)
	}
}

// overview returns the steps around a scene, with its gap.
func (p path) overview(sc scene) (steps []report.Step) {
	const around = 6
	gap := slices.IndexFunc(sc.beats, func(b beat) bool { return b.at == none })
	if gap < 0 {
		return nil
	}
	middle := 0
	for i, m := range p.one {
		b := beat{at: i}
		if n := slices.IndexFunc(sc.beats, func(o beat) bool { return o.at == i }); n >= 0 {
			b = sc.beats[n]
		}
		if b.state != "" || lasts(m) || m.Arrives() {
			steps = append(steps, p.step(b))
		}
		if i < sc.gap {
			middle = len(steps)
		}
	}
	steps = slices.Insert(steps, middle, p.step(sc.beats[gap]))
	more := report.Step{Text: "…"}
	if end := middle + 1 + around; end < len(steps) {
		steps = append(steps[:end], more)
	}
	if middle > around {
		steps = slices.Replace(steps, 0, middle-around, more)
	}
	return steps
}
