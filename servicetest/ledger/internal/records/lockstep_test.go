package records

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func TestLockstepAwaitsNoDeliveryBeyondThePrefetch(t *testing.T) {
	began := time.Now()
	other := &work.Handler{Ended: func() bool { return false }}
	other.Take(&work.Item{}, began.Add(-time.Millisecond))
	for prefetch, want := range map[int]bool{0: false, 1: true, 2: false} {
		var p history.Profile
		p.Subscription.Prefetch = prefetch
		s := newPair(timing.LockstepOf(&p, 0, false), began)
		if got := s.UnderWay(other, false); got != want {
			t.Errorf("with a prefetch of %d and an earlier message, UnderWay is %t", prefetch, got)
		}
	}
}
