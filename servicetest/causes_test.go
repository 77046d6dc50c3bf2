//go:build linux && (amd64 || arm64)

package servicetest

import "github.com/mqlab/mqlab/evidence"

// The causes that only the real programs show.
var (
	committedEarly = cause{word: "committed-early", outcome: evidence.Lost}
	timerCommit    = cause{word: "timer-commit", outcome: evidence.Lost}
	startsAtLatest = cause{word: "starts-at-latest", outcome: evidence.Lost}
	startsLater    = cause{word: "passed-over", outcome: evidence.Lost}
	offsetTooHigh  = cause{word: "offset-too-high", outcome: evidence.Lost}
	ackedAtStop    = cause{word: "acked-at-stop", outcome: evidence.Lost}
	childStopped   = cause{word: "child-stopped", outcome: evidence.Lost}
	workerLost     = cause{word: "worker-lost", outcome: evidence.Lost}
	errorSwallowed = cause{word: "error-swallowed", outcome: evidence.Lost}
	autoAck        = cause{word: "auto-ack", outcome: evidence.Lost}
	misrouted      = cause{word: "misrouted", outcome: evidence.Lost}
	expired        = cause{word: "dropped", outcome: evidence.Lost}
	erased         = cause{word: "erased", outcome: evidence.Lost}
	eventLost      = cause{word: "event-lost", outcome: evidence.Lost}
	offsetTooLow   = cause{word: "offset-too-low", outcome: evidence.Duplicated}
	eventRepeated  = cause{word: "event-repeated", outcome: evidence.Duplicated}
	waiting        = cause{word: "waiting", outcome: evidence.Inconclusive}
)

// companions returns the further causes under which a program's defect truly shows at other faults.
func companions(program string, main cause) []cause {
	if program == "duplicate-without-event" { // has two defects
		return []cause{eventLost}
	}
	// An early ack may also come after SIGTERM, or for a redelivery. A kill after the ack may also overtake
	// a write that another thread has just begun.
	early := []cause{ackedAtStop, skipped, lost("not-shown")}
	return map[cause][]cause{
		ackedEarly:     early,
		committedEarly: early,
		timerCommit:    early,
		offsetTooHigh:  append(early, committedEarly),
		eventLost:      {eventRepeated}, // a warning
		childStopped:   {workerLost},
	}[main]
}
