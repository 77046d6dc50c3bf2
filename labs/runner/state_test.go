package runner

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/scenario"
)

func TestNextPoll(t *testing.T) {
	t.Parallel()
	start := time.Now()
	at := func(ms time.Duration) time.Time { return start.Add(ms * time.Millisecond) }
	for name, tt := range map[string]struct {
		stateCache
		want time.Time
	}{
		"a change postpones the poll":   {stateCache{polled: at(0), changed: at(9)}, at(9).Add(pollEvery)},
		"a change ends a long wait":     {stateCache{polled: at(5000), changed: at(5001)}, at(5001).Add(pollEvery)},
		"a slow broker gets a rest":     {stateCache{polled: at(0), changed: at(9), took: 30 * time.Millisecond}, at(69)},
		"the interval grows":            {stateCache{changed: at(0), polled: at(100)}, at(150)},
		"the interval has a limit":      {stateCache{changed: at(0), polled: at(5000)}, at(5000).Add(slowestPoll)},
		"an empty result is reread":     {stateCache{changed: at(0), empty: at(4999), polled: at(5000)}, at(5000).Add(settle)},
		"an outdated result is ignored": {stateCache{empty: at(0), polled: at(1), changed: at(2)}, at(2).Add(pollEvery)},
	} {
		x := &execution{stateCache: tt.stateCache}
		if got := x.nextPoll(); !got.Equal(tt.want) {
			t.Errorf("%s: next poll at %v, want %v", name, got.Sub(start), tt.want.Sub(start))
		}
	}
}

func TestAwaitedFigureIsPolledOften(t *testing.T) {
	t.Parallel()
	now := time.Now()
	waiting := &stepRun{Step: scenario.Step{After: &scenario.Condition{Broker: "left"}}}
	x := &execution{steps: []*stepRun{waiting}, stateCache: stateCache{changed: now.Add(-time.Minute), polled: now}}
	if got := x.nextPoll().Sub(now); got != settle {
		t.Errorf("next poll after %v, want %v", got, settle)
	}
}
