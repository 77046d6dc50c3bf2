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
	Failed bool `json:",omitempty"` // the stores could not be read, so anything may have been amiss

	trial      *ledger.Trial
	deliveries int // of the failed message, before the look
}

// interim holds the latest look. The tracer's goroutines hold the lock during the look, so that no other write passes.
type interim struct {
	sync.Mutex
	latest InterimLook
}

// beginsFurtherWork reports whether the program has left a failed message behind, and is about to make a change for the
// further one. It needs the ledger's lock.
func beginsFurtherWork(t *ledger.Trial, p *history.Profile, m moment.Moment) bool {
	isSingleError := t.Struck() && t.FaultKind().Error != "" && t.Fault.Messages <= 1
	hasFurther := t.Fault.Meanwhile > 0 && len(t.Messages) == t.Fed+2 && !p.Source.Requests
	if !isSingleError || !hasFurther || !m.Changes() {
		return false
	}
	failed, further := t.Messages[t.Fed], t.Messages[t.Fed+1]
	if failed.Owed == 0 {
		return further.Deliveries > 0
	}
	acksLate := p.Source.Commits || p.Rhythm.Timed
	isBatch := slices.Contains(m.About, failed.Number) && !units.InSQLite(m) // a page also holds earlier messages
	return acksLate && slices.Contains(m.About, further.Number) && !isBatch
}

// lookInInterim takes a change, and looks at the stores if it is the first for the further message.
func (r *running) lookInInterim(ctx context.Context, m moment.Moment) {
	var now InterimLook
	var numbers []string
	r.Ledger.With(func(records *ledger.Records) {
		if t := records.Current; beginsFurtherWork(t, r.Profile, m) {
			now.trial, now.deliveries = t, t.Messages[t.Fed].Deliveries
			numbers = ledger.Numbers(ledger.MessagesOf(records.Trials))
		}
	})
	if now.trial == nil {
		return
	}
	r.interim.Lock()
	defer r.interim.Unlock()
	if r.interim.latest.trial == now.trial {
		return
	}
	ctx, release := r.holdForLook(ctx)
	defer release()
	look, err := r.look(ctx)
	now.Look, now.Failed = look, err != nil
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
