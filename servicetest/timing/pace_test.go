package timing

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

// skipsOf returns the skips that lead to a horizon.
func skipsOf(horizon time.Duration, next func(passed time.Duration) time.Duration) (skips []time.Duration) {
	for passed := time.Duration(0); passed < horizon; passed += skips[len(skips)-1] {
		skips = append(skips, next(passed))
	}
	return skips
}

func TestSmallSkipsGiveATimerAHundredTicks(t *testing.T) {
	p := new(history.Profile)
	skips := skipsOf(SweeperWait, func(passed time.Duration) time.Duration { return SmallSkip(Stride(p, passed), passed) })
	if len(skips) < 110 {
		t.Errorf("there are only %d skips", len(skips))
	}
}

func TestLongSkips(t *testing.T) {
	for name, c := range map[string]struct {
		horizon, tolerated, lag time.Duration
		mostSkips               int
	}{
		"ten minutes":        {SweeperWait, time.Hour, 0, 9},
		"a day":              {SkippedWait, SkippedWait, 0, 12},
		"a short session":    {SweeperWait, 40 * time.Second, 0, 18},
		"late work at first": {SweeperWait, time.Hour, 4 * time.Second, 10},
	} {
		p := &history.Profile{Lag: c.lag}
		skips := skipsOf(c.horizon, func(passed time.Duration) time.Duration {
			usual := Stride(p, passed)
			skip := LongSkip(p, usual, passed, passed, c.tolerated)
			passesLease := passed < SweeperWait && skip > LongestEarlySkip
			if skip > c.tolerated || passesLease || passed < 2*c.lag && skip != usual {
				t.Errorf("%s: after %s, %s skip", name, passed, skip)
			}
			return skip
		})
		if len(skips) > c.mostSkips {
			t.Errorf("%s: the skips are %v, want at most %d", name, skips, c.mostSkips)
		}
	}
}

func TestUpkeepDoesNotLengthenAJob(t *testing.T) {
	at := func(d time.Duration) time.Time { return time.Unix(0, 0).Add(d) }
	job := moment.Line{{Verb: moment.Delivery, Time: at(0)}, {Verb: moment.Send, Time: at(20 * time.Millisecond)}}
	alone := &history.Profile{One: job}
	later := &history.Profile{One: append(job,
		moment.Moment{Verb: moment.Send, Background: true, Time: at(3 * time.Second)},
		moment.Moment{Verb: moment.Send, Upkeep: true, Reads: true, Time: at(6 * time.Second)})}
	if got, want := (Window{}).OfWorker(later, true, 0), (Window{}).OfWorker(alone, true, 0); got != want {
		t.Errorf("the window is %+v, want %+v", got, want)
	}
	if Linger(later) != Linger(alone) || Answer(later) != Answer(alone) {
		t.Errorf("the waits are %s and %s, want %s and %s", Linger(later), Answer(later), Linger(alone), Answer(alone))
	}
}
