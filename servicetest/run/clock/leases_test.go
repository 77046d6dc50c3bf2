package clock

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func TestSkipsLetALeaseBeRenewed(t *testing.T) {
	const lease = 30 * time.Second
	began := time.Now()
	for name, c := range map[string]struct {
		ttl, every, wait time.Duration
		held             Hold
	}{
		"a known expiry, renewed late": {ttl: lease, every: 28 * time.Second, wait: timing.SweeperWait},
		"a script of a held handler":   {every: 15 * time.Second, wait: fault.NeverAnswer.Lasts, held: Hold{Instance: 1, Since: began}},
	} {
		var l leases
		var ended bool
		r := renewal{instance: 1, ended: func() bool { return ended }, at: began, ttl: c.ttl}
		l.note("lock", r)
		now := began
		for now.Sub(began) < c.wait {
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

func TestPollsDoNotCutAHoldOfADayIntoSeconds(t *testing.T) {
	const held, other = 1, 2
	for poller, most := range map[int]int{held: 2000, other: 400} {
		var l leases
		began, skips := time.Now(), 0
		for now := began; now.Sub(began) < timing.SkippedWait; skips++ {
			l.note("poll", renewal{instance: poller, ended: func() bool { return false }, at: now})
			now = now.Add(l.cut(timing.Creep(now.Sub(began)), now, Hold{Instance: held, Since: began}))
		}
		if skips > most {
			t.Errorf("with the polls of instance %d the day takes %d skips, want at most %d", poller, skips, most)
		}
	}
}
