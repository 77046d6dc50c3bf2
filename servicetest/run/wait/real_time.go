package wait

import "github.com/mqlab/mqlab/servicetest/history"

// The reasons of the waits that a fault causes by holding a handler.
const (
	ForHeldWrite = "a held write"
	ForTurn      = "the turn of a second handler"
	ForSecond    = "a second instance"
)

// Explain says for each wait with long idle pauses why no time has skipped in them.
func Explain(waits []history.Wait, p *history.Profile) []history.Wait {
	for i, w := range waits {
		if w.Idle > 0 {
			waits[i].WhyIdle = whyIdle(string(w.For), p)
		}
	}
	return waits
}

// whyIdle returns "" if the wait should have skipped.
func whyIdle(reason string, p *history.Profile) string {
	switch reason {
	case forWork:
		return "a skip could fire a timeout of the handler, and would not end its wait for an alarm"
	case ForReconnect:
		return "only real time shows that a program does not reconnect, and not every broker skips along"
	case forCommit:
		return "a commit timer is measured in real time, for up to half of --timeout"
	case forDelayed:
		return "the broker keeps real time for that"
	case ForHeldWrite, ForTurn, ForSecond:
		return "a skip would fire the timeouts of a handler that the fault holds"
	}
	if p.Settle > 0 {
		return "--settle asks for real time"
	}
	return p.Clock.Why
}
