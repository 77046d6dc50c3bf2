package timing

import (
	"time"

	"github.com/mqlab/mqlab/labs/history"
)

// LineSamples bounds the messages of the run that finds the source lines.
const LineSamples = 3

// LinesDeadline bounds that run. Reading stacks slows the program down.
func LinesDeadline(p *history.Profile) time.Duration {
	const least, slowdown = 30 * time.Second, 3
	return least + slowdown*(p.Startup+LineSamples*p.One.Duration())
}

// Lines returns the window for a message of that run. A program that ends twice is not waited for.
func Lines(p *history.Profile) Window {
	w := Armed(p)
	w.Ends, w.Hasty = 2, p.Rhythm.Timed // the ack of a timer has no line
	return w
}
