package run

import (
	"context"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

// An error is followed at once by a further message, whose ack may cover the failed one. That message can also overwrite
// a wrong value. The program need not rest between the two, so the run looks at the stores while it holds a write.

// InterimLook is such a look.
type InterimLook struct {
	Look
	Failed bool `json:",omitempty"` // no look fits there, or the stores could not be read, so anything may have been amiss

	trial      *ledger.Trial
	deliveries int // of the failed message, before the look
}

// interim holds the latest look. The tracer's goroutines hold the lock during the look, so that no other write passes.
type interim struct {
	sync.Mutex
	latest InterimLook
}

// beginsFurtherWork reports whether the program is about to make a change for the further message, and whether it has left
// the failed one behind by then. It needs the ledger's lock.
func beginsFurtherWork(t *ledger.Trial, p *history.Profile, m moment.Moment) (begins, alone bool) {
	isSingleError := t.Struck() && t.FaultKind().Error != "" && t.Fault.Messages <= 1
	hasFurther := t.Fault.Meanwhile > 0 && len(t.Messages) == t.Fed+2 && !p.Source.Requests
	if !isSingleError || !hasFurther || !m.Changes() {
		return false, false
	}
	failed, further := t.Messages[t.Fed], t.Messages[t.Fed+1]
	if failed.Owed == 0 {
		return further.Deliveries > 0, true
	}
	acksLate := p.Source.Commits || p.Rhythm.Timed
	isBatch := slices.Contains(m.About, failed.Number) && !units.InSQLite(m) // a page also holds earlier messages
	return slices.Contains(m.About, further.Number), acksLate && !isBatch
}

// lookInInterim takes a change, and looks at the stores if it is the first for the further message since the failed one
// has last come.
func (r *running) lookInInterim(ctx context.Context, m moment.Moment) {
	var now InterimLook
	var numbers []string
	r.Ledger.With(func(records *ledger.Records) {
		t := records.Current
		if begins, alone := beginsFurtherWork(t, r.Profile, m); begins {
			now.trial, now.deliveries, now.Failed = t, t.Messages[t.Fed].Deliveries, !alone
			numbers = ledger.Numbers(ledger.MessagesOf(records.Trials))
		}
	})
	if now.trial == nil {
		return
	}
	r.interim.Lock()
	defer r.interim.Unlock()
	if latest := &r.interim.latest; latest.trial == now.trial && latest.deliveries == now.deliveries {
		return
	}
	if !now.Failed {
		ctx, release := r.holdForLook(ctx)
		defer release()
		look, err := r.look(ctx)
		now.Look, now.Failed = look, err != nil
	}
	now.Numbers = numbers[:len(numbers)-1]
	r.interim.latest = now
}

// interimOf returns the look of a finished trial, or nil. It is of no use if the failed message has come again after it.
func (r *running) interimOf(t *ledger.Trial) *InterimLook {
	r.interim.Lock()
	taken := r.interim.latest
	r.interim.Unlock()
	if taken.trial != t || ledger.Locked(r.Ledger, func() int { return t.Messages[t.Fed].Deliveries }) > taken.deliveries {
		return nil
	}
	taken.trial = nil // a recording must not keep the ledger alive
	return &taken
}
