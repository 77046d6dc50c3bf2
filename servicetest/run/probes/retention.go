package probes

import (
	"fmt"
	"time"

	"github.com/mqlab/mqlab/servicetest/ledger"
)

// Retention tells a clean-up from a loss. A program may purge old rows, by their age or by their number. But the rows
// of the baseline run have lasted while the program settled, so the latest message's rows must not vanish much sooner.
type Retention struct {
	Lasted time.Duration // the skipped time that the rows of the baseline run have outlived
	Latest string        // the number of the latest message
	sent   time.Duration // the skipped time when it was sent
}

// Wiped reports whether the latest message has lost rows too early. ahead is the skipped time.
func (r Retention) Wiped(ahead time.Duration, before, after int) bool {
	return after < before && ahead-r.sent < r.Lasted/2
}

// Epoch tells what has happened between two looks.
type Epoch struct {
	Strike string        // changes with each fault and each start
	Ahead  time.Duration // the skipped time
}

// Epoch returns the present one.
func (p *Prober) Epoch() Epoch {
	return ledger.Read(p.Ledger, func(r *ledger.Records) Epoch {
		return Epoch{fmt.Sprint(r.Current.Index, r.Current.Where, len(r.Instances)), p.Course.Ahead}
	})
}

// Expect takes the number of a message that is about to be sent.
func (p *Prober) Expect(number string) {
	p.Footprint.Expect(number)
	p.Retention.Latest, p.Retention.sent = number, p.Course.Ahead
}
