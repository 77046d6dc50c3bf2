// Package steps finds out what a program has done for each message of a fault, and holds that against the path of a
// message without a fault. It does no I/O.
package steps

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
)

// None is the position of a step that the path lacks, or that could be several of its steps.
const None = -1

// Fate says what has become of the moment that a fault has preceded.
type Fate int

// The fates.
const (
	Untouched Fate = iota // the moment has happened, or the fault has preceded no moment
	Prevented
	Refused
	Delayed // the moment has happened when its instance went on
)

// Run is what a program has done in a fault.
type Run struct {
	Path          moment.Line // of a single message without a fault
	Before, After moment.Line // the strike
	Last          Fate        // of the last moment of Before
	Only          string      // the number of the fault's message, if it has only one
	DetachedAcks  bool        // an ack may come long after the work, or for several messages
}

// Result says whether a step has taken effect.
type Result string

// The results. Their texts complete the description of a step.
const (
	Done        Result = ""
	NoRow       Result = "changed no row"
	Failed      Result = "failed"
	Uncommitted Result = "not committed"
)

// Action is a step that a run has taken.
type Action struct {
	units.Unit
	Messages   []string // the numbers of those that it works on
	Result     Result
	AfterFault bool
	Struck     bool // the fault has preceded one of its moments
	// At is the position in the path at which the same unit ends, or None. Only Compare sets it.
	At int

	doubtful bool // it may work on only some of its messages
}

// Instance returns the instance that has made the step.
func (s Action) Instance() int { return s.Last().Instance }

// Arrives reports whether the step is a delivery or a request.
func (s Action) Arrives() bool { return s.Last().Arrives() }

// Works reports whether the step is a change or a publish.
func (s Action) Works() bool { return s.Last().Works() && !s.Reads() }

// Wrote reports whether the step is a change or a publish that has taken effect.
func (s Action) Wrote() bool { return s.Works() && s.Result == Done }

// Settles reports whether the step is an ack or an answer.
func (s Action) Settles() bool { return s.Last().Settles() }

// AtBroker reports whether the step goes to the broker, and not to a store.
func (s Action) AtBroker() bool { return s.Store() == Broker }

// Reads reports whether the step only queries.
func (s Action) Reads() bool { return !slices.ContainsFunc(s.Moments, acts) }

// About reports whether the step works on a message.
func (s Action) About(number string) bool { return slices.Contains(s.Messages, number) }

// acts is false for a query, and for the commit of a transaction on a server, which is nothing by itself.
func acts(m moment.Moment) bool { return !m.Reads && (m.Verb != moment.Send || !m.Commits()) }

// Noteworthy reports whether a moment can be a part of a step.
func Noteworthy(m moment.Moment) bool {
	switch {
	case m.Arrives():
		return true
	case m.Background, m.Chore, m.Log, m.Upkeep:
		return false
	case m.Provisional:
		return m.Numbers != nil
	case m.Reads:
		_, table := units.Table(m)
		return table != "" || m.Numbers != nil
	}
	return true
}

// key is the same for a unit and its repetitions, also if a transaction ends early.
func key(unit moment.Line) string {
	m := unit[max(0, slices.IndexFunc(unit, acts))]
	switch {
	case units.InSQLite(m):
		return m.Database()
	case m.Encrypted > 0:
		return m.Target
	case m.Arrives(), m.Settles():
		return m.Verb + " " + m.Within
	}
	return units.Kind(m)
}

// OfPath returns the steps of a path that take effect, and its arrivals.
func OfPath(path moment.Line) (all []Action) {
	for _, u := range units.Of(path) {
		s := Action{Unit: u, At: u.End()}
		if lasts := slices.ContainsFunc(u.Moments, Lasts); s.Arrives() || lasts && !s.Reads() {
			all = append(all, s)
		}
	}
	return all
}

// Lasts reports whether a moment completes a piece of work.
func Lasts(m moment.Moment) bool { return m.TakesEffect() && !m.InTransaction && !m.Chore }

// Steps returns the steps for all messages, in the order in which they have ended.
func (r Run) Steps() []Action { return attribute(r.unattributed(), r) }

func (r Run) unattributed() (all []Action) {
	line, strike, struck := r.line()
	parts := unitsOf(line)
	if r.Last == Refused {
		parts = withoutRollback(endingAt(parts, struck), line, struck)
	}
	for _, u := range parts {
		s := Action{Unit: u, At: None, AfterFault: u.End() >= strike, Struck: slices.Contains(u.Positions, struck)}
		lasts := slices.ContainsFunc(u.Moments, Lasts)
		switch {
		case s.Struck && r.Last == Refused, refusedByServer(u.Moments):
			s.Result = Failed
		case s.Reads(), s.Arrives():
		case !lasts && !u.Last().InTransaction: // pages of SQLite, or the rest of a request
			continue
		case !lasts:
			s.Result = Uncommitted
		case !slices.ContainsFunc(u.Moments, func(m moment.Moment) bool { return acts(m) && !m.Unchanged }):
			s.Result = NoRow
		}
		all = append(all, s)
	}
	return all
}

// refusedByServer reports whether the server has answered each change of a unit with an error.
func refusedByServer(unit moment.Line) bool {
	return slices.ContainsFunc(unit, acts) && !slices.ContainsFunc(unit, func(m moment.Moment) bool { return acts(m) && !m.Failed })
}

// Line returns the moments to which the positions of the steps refer.
func (r Run) Line() moment.Line {
	line, _, _ := r.line()
	return line
}

// line joins the moments that have happened or failed. It also returns the position at which the fault has come, and
// that of the struck moment.
func (r Run) line() (line moment.Line, strike, struck int) {
	last := len(r.Before) - 1
	if r.Last == Untouched || last < 0 {
		return slices.Concat(r.Before, r.After), len(r.Before), None
	}
	m := r.Before[last]
	switch r.Last {
	case Prevented:
		return slices.Concat(r.Before[:last], r.After), last, None
	case Refused:
		return slices.Concat(r.Before, r.After), last, last
	}
	resumes := slices.IndexFunc(r.After, func(o moment.Moment) bool { return o.Instance == m.Instance && !o.Arrives() })
	if resumes < 0 { // nothing shows that the instance went on
		return slices.Concat(r.Before[:last], r.After), last, None
	}
	return slices.Concat(r.Before[:last], r.After[:resumes], moment.Line{m}, r.After[resumes:]), last, last + resumes
}

// endingAt ends a unit at its failed moment. A server may have rolled the transaction back, and the rest is then a new one.
func endingAt(all []units.Unit, failed int) []units.Unit {
	for i, u := range all {
		if n := slices.Index(u.Positions, failed) + 1; n > 0 && n < len(u.Positions) {
			all[i] = units.Unit{Positions: u.Positions[n:], Moments: u.Moments[n:]}
			return byEnd(append(all, units.Unit{Positions: u.Positions[:n], Moments: u.Moments[:n]}))
		}
	}
	return all
}

// withoutRollback drops the unit by which SQLite undoes a failed write. With a journal, it ends just like a commit.
func withoutRollback(all []units.Unit, line moment.Line, failed int) []units.Unit {
	if failed == None {
		return all
	}
	m := line[failed]
	journaled := units.InSQLite(m) && m.Verb != "create" && !strings.HasSuffix(m.Target, "-wal")
	undoes := func(u units.Unit) bool {
		return u.End() > failed && u.Last().Instance == m.Instance && u.Last().Database() == m.Database()
	}
	if i := slices.IndexFunc(all, undoes); journaled && i >= 0 {
		return slices.Delete(all, i, i+1)
	}
	return all
}

func byEnd(all []units.Unit) []units.Unit {
	slices.SortFunc(all, func(a, b units.Unit) int { return a.End() - b.End() })
	return all
}

// unitsOf is units.Of for several instances, which may write to the same file.
func unitsOf(line moment.Line) (all []units.Unit) {
	byInstance := map[int][]int{}
	for i, m := range line {
		byInstance[m.Instance] = append(byInstance[m.Instance], i)
	}
	for _, positions := range byInstance {
		var own moment.Line
		for _, i := range positions {
			own = append(own, line[i])
		}
		for _, u := range units.Of(own) {
			for n, i := range u.Positions {
				u.Positions[n] = positions[i]
			}
			all = append(all, u)
		}
	}
	return byEnd(all)
}
