package blame

import (
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
)

// step returns the step at a position, or nil for none.
func step(at int, role evidence.Role) *evidence.BlamedStep {
	if at == none {
		return nil
	}
	return &evidence.BlamedStep{At: at, Role: role}
}

// statement is step for a single statement of a transaction.
func statement(at int, role evidence.Role) *evidence.BlamedStep {
	s := step(at, role)
	if s != nil {
		s.Statement = true
	}
	return s
}

// operation is statement, except that a commit stands for its whole transaction.
func (q *inquiry) operation(at int, role evidence.Role) *evidence.BlamedStep {
	if q.One[at].Commits() {
		return step(at, role)
	}
	return statement(at, role)
}

// done returns a step that had been made when the fault came.
func (q *inquiry) done(at int) *evidence.BlamedStep {
	switch {
	case at == none:
		return nil
	case q.One[at].Commits():
		return step(at, evidence.RoleCommitted)
	case !steps.Lasts(q.One[at]):
		return statement(at, evidence.RoleSent)
	}
	return step(at, evidence.RoleDone)
}

// missing returns the first change of a left-out step that has a source line.
func (q *inquiry) missing(s steps.Action) *evidence.BlamedStep {
	for _, i := range s.Positions {
		if m := q.One[i]; m.Changes() && len(m.Stack) > 0 {
			return &evidence.BlamedStep{At: i, Role: evidence.RoleMissing, Statement: m.Verb == moment.Send}
		}
	}
	return step(q.Head(s.At), evidence.RoleMissing)
}

// present returns the steps that are not nil.
func present(all ...*evidence.BlamedStep) (list []evidence.BlamedStep) {
	for _, s := range all {
		if s != nil {
			list = append(list, *s)
		}
	}
	return list
}

// alone blames a single step, wherever the fault has struck.
func alone(s *evidence.BlamedStep) evidence.Blame {
	return evidence.Blame{Others: present(s), Suspects: present(s)}
}

// between blames the steps on both sides of a gap. Either may be nil.
func between(before *evidence.BlamedStep, gap evidence.Gap, after *evidence.BlamedStep) evidence.Blame {
	return evidence.Blame{Before: before, Gap: gap, After: after, Suspects: present(before, after)}
}

// with adds a further step, unless the blame already shows its position.
func with(b evidence.Blame, s *evidence.BlamedStep) evidence.Blame {
	shown := slices.Concat(present(b.Before, b.After), b.Others)
	if !slices.ContainsFunc(shown, func(o evidence.BlamedStep) bool { return o.At == s.At }) {
		b.Others = append(b.Others, *s)
	}
	return b
}
