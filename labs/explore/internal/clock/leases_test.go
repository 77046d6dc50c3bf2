package clock

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/labs/explore/timing"
)

func TestSkipsLetALeaseBeRenewed(t *testing.T) {
	const lease = 30 * time.Second
	began := time.Now()
	for name, c := range map[string]struct {
		ttl, every time.Duration
		held       time.Time
	}{
		"a known expiry, renewed late": {ttl: lease, every: 28 * time.Second},
		"a script of a held handler":   {every: 15 * time.Second, held: began},
	} {
		var l leases
		var ended bool
		r := renewal{ended: func() bool { return ended }, at: began, ttl: c.ttl}
		l.note("lock", r)
		now := began
		for now.Sub(began) < timing.SweeperWait {
			now = now.Add(l.cut(timing.Skip(now.Sub(began)), now, c.held))
			if now.Sub(r.at) >= lease {
				t.Fatalf("%s: the lease has expired after %s", name, now.Sub(began))
			}
			if now.Sub(r.at) >= c.every {
				r.at = now
				l.note("lock", r)
			}
		}
		ended = true
		if got := l.cut(time.Minute, now, c.held); got != time.Minute {
			t.Errorf("%s: the lease of a dead instance cuts a skip to %s", name, got)
		}
	}
}
