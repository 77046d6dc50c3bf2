package testreport

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/servicetest/history"
)

// none is the position of a moment that the path lacks.
const none = steps.None

// path finds the source lines of the steps of a message.
type path struct {
	steps.Path
	sites []history.Site
}

func newPath(h *history.History) path {
	return path{steps.NewPath(h.Profile.One, h.FramesAt), h.Sites}
}

// own returns a stack without the wrappers through which several lines write.
func (p path) own(frames []moment.Frame) []moment.Frame {
	return frames[history.Telling(p.sites, frames):]
}

// frames returns the frames of a step. If a commit has no line, the latest change of its transaction stands in.
func (p path) frames(s evidence.BlamedStep) []moment.Frame {
	own := p.One[s.At].Stack
	if s.Statement || len(own) > 0 {
		return own
	}
	if changes := p.locatedChanges(s.At); changes != nil {
		return p.One[changes[0]].Stack
	}
	return nil
}

// locatedChanges returns the changes of a moment's unit that have a source line, the latest first.
func (p path) locatedChanges(at int) (positions []int) {
	for _, i := range slices.Backward(p.Unit[at]) {
		if m := p.One[i]; m.Changes() && len(m.Stack) > 0 {
			positions = append(positions, i)
		}
	}
	return positions
}

// line returns the source line of a step, or nil.
func (p path) line(s evidence.BlamedStep) *moment.Frame {
	frames := p.own(p.frames(s))
	if len(frames) == 0 || frames[0].Line == 0 {
		return nil
	}
	return &moment.Frame{File: frames[0].File, Line: frames[0].Line, Function: frames[0].Function}
}

// lineAt is line for the unit that ends at a position.
func (p path) lineAt(at int) *moment.Frame {
	if at == none {
		return nil
	}
	return p.line(evidence.BlamedStep{At: p.Head(at)})
}

// markedLine is line for a step that is to blame. A statement says more than its commit if the transaction has run again,
// or if the commit only ends a block.
func (p path) markedLine(s evidence.BlamedStep) *moment.Frame {
	change := p.lastChange(s)
	if change == none {
		return p.line(s)
	}
	if s.Role == evidence.RoleRanAgain || p.encloses(s, change) {
		return cmp.Or(p.line(evidence.BlamedStep{At: change, Statement: true}), p.line(s))
	}
	return p.line(s)
}

// encloses reports whether a commit comes from the head of the block in which a statement stands.
func (p path) encloses(commit evidence.BlamedStep, statement int) bool {
	head, inner := p.own(p.frames(commit)), p.own(p.One[statement].Stack)
	if len(head) == 0 || head[0].File != inner[0].File {
		return false
	}
	sameCaller := fmt.Sprint(head[1:min(2, len(head))]) == fmt.Sprint(inner[1:min(2, len(inner))])
	return sameCaller && head[0].Line < inner[0].Line
}

// lineOfStatement returns the line of a moment of a fault, if the path has only one line for such a moment.
func (p path) lineOfStatement(m moment.Moment) *moment.Frame {
	at := p.Only(func(o moment.Moment) bool {
		if m.Commits() && o.Within != m.Within { // the commit of another transaction
			return false
		}
		return units.Kind(o) == units.Kind(m) && o.Part == m.Part
	})
	if at == none {
		return nil
	}
	return p.line(evidence.BlamedStep{At: at, Statement: true})
}

// identity is the same for steps from the same code.
func (p path) identity(s evidence.BlamedStep) string {
	if line := p.line(s); line != nil {
		return line.String()
	}
	earlier := units.Count(p.One[:s.At])[units.Kind(p.One[s.At])]
	return fmt.Sprintf("%s (no. %d)", moment.General(p.describe(s).Text), earlier+1)
}

func (p path) describe(s evidence.BlamedStep) report.Step {
	var unit moment.Line
	for _, i := range p.Unit[s.At] {
		unit = append(unit, p.One[i])
	}
	m, frames := p.One[s.At], p.own(p.frames(s))
	described := report.Step{State: string(s.Role), Text: steps.Describe(unit), Frames: frames[:min(len(frames), 2)]}
	if s.Statement && m.Operation != "" {
		described.Text = m.Operation
	} else if at := p.lastChange(s); at != none {
		described.Change = &p.own(p.One[at].Stack)[0]
	}
	return described
}

// lastChange returns the latest statement of a commit's transaction that the commit's own line does not show, or none.
func (p path) lastChange(commit evidence.BlamedStep) int {
	if !p.One[commit.At].Commits() {
		return none
	}
	for _, i := range p.locatedChanges(commit.At) {
		if fmt.Sprint(p.One[i].Stack) != fmt.Sprint(p.frames(commit)) {
			return i
		}
	}
	return none
}
