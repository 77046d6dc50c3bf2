package run

import (
	"context"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

// requireValidMessage ends the survey of a program that has settled without any work, and has reported an exception. The
// references would only show the same, and each of them costs a start.
func (r *running) requireValidMessage(ctx context.Context) error {
	exception := ledger.Read(r.Ledger, func(records *ledger.Records) string { return r.Hide.Exception(records.Instances) })
	if hasProbe := len(r.Probes) > 0; hasProbe || exception == "" {
		return nil
	}
	found, unseen := r.look(ctx)
	isIncomplete := unseen != nil || len(found.Unread)+len(found.Gaps)+len(r.unseenServers()) > 0
	hasWork := len(found.Tables)+len(found.Uncommitted) > 0
	if isIncomplete || hasWork {
		return ctx.Err()
	}
	return history.Obstaclef("the message changes nothing, and the program reports %q; check the message and --ignore, or create its rows with --seed", exception)
}
