package baseline

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

// requireEffect ends a test whose first message has done nothing but get an error from a database. Further messages
// would only take time, and a missing table is the usual cause.
func requireEffect(first moment.Line) error {
	first = first[max(0, slices.IndexFunc(first, moment.Moment.Arrives)):]
	if slices.ContainsFunc(first, hasEffect) {
		return nil
	}
	for _, m := range slices.Backward(first) {
		if m.Failed {
			return history.Obstaclef("the first message has changed nothing, and %s has refused %q", m.Target, cmp.Or(m.Operation, m.Label()))
		}
	}
	return nil
}

func hasEffect(m moment.Moment) bool {
	if m.Failed || m.Unchanged {
		return false
	}
	endsUnit := m.TakesEffect() && !m.InTransaction
	return m.Works() && endsUnit
}

// RequireFinishedAttempt keeps the remains of a failed attempt, such as a marker, from becoming the only measure of the work.
func (p *Profiler) RequireFinishedAttempt() error {
	if ledger.Any(p.Ledger, ledger.Trials(p.Ledger)[0].Messages, func(m *ledger.Message) bool { return !m.Aborted() }) {
		return nil
	}
	return history.Obstaclef("every message was rejected or redelivered after the program had begun to write, so its work may be unfinished; " +
		"check --message and the program's errors, or add a --probe that lists the finished work")
}
