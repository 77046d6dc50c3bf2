package timing

import (
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
)

// LineSamples bounds the messages of the run that finds the source lines.
const LineSamples = 3

// LinesSlowdown bounds the factor by which reading stacks slows the program down.
const LinesSlowdown = 3

// LinesTime estimates that run.
func LinesTime(p *history.Profile) time.Duration {
	return LinesSlowdown * (p.Startup + LineSamples*p.One.Duration())
}

// LinesDeadline bounds that run, beyond the usual patience with a start.
func LinesDeadline(p *history.Profile) time.Duration {
	const least = 30 * time.Second
	return least + LinesTime(p)
}

// Lines returns the window for a message of that run. A program that ends twice is not waited for.
func Lines(p *history.Profile) Window {
	w := Armed(p)
	w.Ends, w.Hasty = 2, p.Rhythm.Timed // the ack of a timer has no line
	return w
}
