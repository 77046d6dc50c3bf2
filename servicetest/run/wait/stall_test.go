package wait

import (
	"testing"
	"time"
)

// The exits lie far in the past, so a start that works has had a lot of time since.
func TestOnlyFailedStartsUseUpTheTimeOfACrashLoop(t *testing.T) {
	for name, c := range map[string]struct {
		exits   int
		apart   time.Duration
		overdue bool
	}{
		"a lock that expires in time": {60, time.Second, false},
		"a lock that stays":           {80, time.Second, true},
		"a few slow starts":           {3, time.Minute, false},
	} {
		f, now := finish{limit: 70 * time.Second}, time.Unix(0, 0)
		for range c.exits {
			f.exits.add(now)
			now = now.Add(c.apart)
		}
		if got := f.overdueByExits(); got != c.overdue {
			t.Errorf("%s: overdue is %t", name, got)
		}
	}
}
