package explore

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// feeder gives the program new messages.
type feeder struct {
	*shared
	waiter   *waiter
	scenario *labs.Scenario
	reserve  func(count int64) (int64, error)
	sentWord history.Word
	last     int64 // the highest number so far
}

// feed arms a trial's fault and hands the program new messages all at once. It returns when the
// fault has struck or the program is at rest.
func (f *feeder) feed(ctx context.Context, t *ledger.Trial, count int, w timing.Window) error {
	atOnce, every := count, t.Fault.Every.Std()
	if every > 0 {
		atOnce = 1
	}
	release := ledger.Read(f.ledger, func(r *ledger.Records) func() { return r.Arm(t, atOnce, f.profile) })
	defer f.ledger.With((*ledger.Records).Disarm)
	err := f.send(ctx, t, atOnce)
	release()
	for sent := atOnce; sent < count && err == nil; sent++ {
		if timing.Until(ctx, f.clock, every, func() bool { return f.struck(t) }) {
			break
		}
		err = f.send(ctx, t, 1)
	}
	if err == nil {
		t.Stall, err = f.waiter.await(ctx, w, t)
	}
	return err
}

func (s *shared) struck(t *ledger.Trial) bool {
	return ledger.Read(s.ledger, func(*ledger.Records) bool { return t.Struck() })
}

// send sends new messages for a trial.
func (f *feeder) send(ctx context.Context, t *ledger.Trial, count int) error {
	first, err := f.reserve(int64(count))
	for n := first; n < first+int64(count) && err == nil; n++ {
		fixture := f.scenario.Generate("", n)
		m := ledger.Read(f.ledger, func(r *ledger.Records) *ledger.Message {
			return r.Sent(t, fixture, f.sentWord, f.profile.Source.Name)
		})
		f.last = n
		if err = f.source.Send(ctx, sources.Parcel{Fixture: fixture}); errors.Is(err, sources.ErrGone) {
			err = nil
			f.ledger.With(func(*ledger.Records) { m.Owed, m.Ending = 0, history.Dropped })
		}
	}
	return err
}
