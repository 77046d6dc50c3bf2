package state

import (
	"time"
)

// retention tells a clean-up from a loss. A program may purge old rows, by their age or by their number. But the rows
// of the baseline run have lasted while the program settled, so the latest message's rows must not vanish much sooner.
type retention struct {
	lasted time.Duration // the skipped time that the rows of the baseline run have outlived
	latest string        // the number of the latest message
	sent   time.Duration // the skipped time when it was sent
}

// wiped reports whether the latest message has lost rows too early. ahead is the skipped time.
func (r retention) wiped(ahead time.Duration, before, after int) bool {
	return after < before && ahead-r.sent < r.lasted/2
}
