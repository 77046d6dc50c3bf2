package inject

import (
	"time"

	"github.com/mqlab/mqlab/scenario/fault"
)

const shortSkipsFor = 3 * time.Minute

// retryPace chooses the skips of an extended outage. Each skip ends one pause of a retry loop, so they are short
// while attempts keep coming. That costs real time, so after a few minutes each attempt gets a long skip.
type retryPace struct {
	attempts  int
	attempted time.Duration // when the latest came
	work      time.Time
	worked    time.Duration // when the program last worked on the message
}

func (p *retryPace) note(passed time.Duration, attempts int, work time.Time) {
	if attempts > p.attempts {
		p.attempts, p.attempted = attempts, passed
	}
	if work.After(p.work) {
		p.work, p.worked = work, passed
	}
}

func (p *retryPace) step(passed, longest time.Duration) time.Duration {
	if passed > shortSkipsFor {
		return longest
	}
	return min(longest, max(time.Second, ((passed-p.attempted)/2).Truncate(time.Second)))
}

// retried returns how long the program has kept trying. It is known to have done so for a minute, so any earlier sign
// was not the last.
func (p *retryPace) retried(outage time.Duration) time.Duration {
	const precision = 10 * time.Second // a skip may be that long
	for _, last := range []time.Duration{p.worked, p.attempted} {
		if last > fault.LongOutage.Lasts {
			return last.Round(precision)
		}
	}
	return outage.Round(precision)
}
