package ledger

import (
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
)

// Remark keeps a tap's first remark; see wire.Remark.
func (w Watcher) Remark(text string) {
	w.ledger.With(func(r *Records) {
		if r.Contact.Remark == "" {
			r.Contact.Remark = text
		}
	})
}

// noteLeftBehind marks the messages whose events a transaction commits, while it commits only the offsets of other partitions.
func (all messages) noteLeftBehind(publishes moment.Line, committed []string) {
	for _, p := range publishes {
		for _, n := range p.Numbers {
			m := all[n]
			covered := slices.ContainsFunc(committed, func(c string) bool { return all[c].partition == m.partition })
			m.LeftBehind = m.LeftBehind || committed != nil && !covered && m.Owed > 0
		}
	}
}
