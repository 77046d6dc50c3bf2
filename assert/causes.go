package assert

import (
	"strings"

	"github.com/mqlab/mqlab/labs/evidence"
)

// cause is a reason why a message of a test was not handled exactly once.
type cause struct {
	word    string // for programs that read the report
	outcome evidence.Outcome
	reason  string // %s stands for a detail
	advice  string
}

func (c *cause) explain(detail string) string { return strings.ReplaceAll(c.reason, "%s", detail) }

// The words of the causes that reports treat specially.
const (
	CauseRejected      = "rejected"
	CauseEventRepeated = "event-repeated"
)

// The causes of a loss.
var (
	skipped = &cause{
		word:    "skipped",
		outcome: evidence.Lost,
		reason:  "interrupted half-way, then skipped on redelivery",
		advice:  "write the duplicate marker and the work in one transaction, or let an unfinished claim expire",
	}
	ackedEarly = &cause{
		word:    "acked-early",
		outcome: evidence.Lost,
		reason:  "acknowledged before its work was stored",
		advice:  "acknowledge a message only after its own work is committed",
	}
	committedEarly = &cause{
		word:    "committed-early",
		outcome: evidence.Lost,
		reason:  "a commit passed its offset before its work was stored",
		advice:  "commit an offset only when all messages below that offset are done",
	}
	timerCommit = &cause{
		word:    "timer-commit",
		outcome: evidence.Lost,
		reason:  "a timer committed its offset before its work was stored",
		advice:  "turn auto-commit off, or hand an offset to the client only after the work",
	}
	startsAtLatest = &cause{
		word:    "starts-at-latest",
		outcome: evidence.Lost,
		reason:  "the group had no offset yet, and the next instance began at the end of the topic",
		advice:  "start at the earliest offset (auto.offset.reset=earliest), or commit when a partition is assigned",
	}
	startsLater = &cause{
		word:    "passed-over",
		outcome: evidence.Lost,
		reason:  "the next instance went on from a later offset",
		advice:  "store an offset together with the work below that offset, and do not seek past it",
	}
	offsetTooHigh = &cause{
		word:    "offset-too-high",
		outcome: evidence.Lost,
		reason:  "skipped, because the program commits an offset beyond the messages that it has received",
		advice:  "commit the message's offset plus 1",
	}
	unsubscribed = &cause{
		word:    "unsubscribed",
		outcome: evidence.Lost,
		reason:  "left the subscription without an ack",
		advice:  "close the consumer instead of unsubscribing, and do not seek at start-up",
	}
	ackedAtStop = &cause{
		word:    "acked-at-stop",
		outcome: evidence.Lost,
		reason:  "acknowledged after SIGTERM although its work was not done",
		advice:  "on SIGTERM, finish the messages in hand or leave them unacknowledged",
	}
	childStopped = &cause{
		word:    "child-stopped",
		outcome: evidence.Lost,
		reason:  "SIGTERM reached the child processes too, and unfinished work was acknowledged",
		advice:  "under systemd, set KillMode=mixed so that only the main process gets SIGTERM",
	}
	workerLost = &cause{
		word:    "worker-lost",
		outcome: evidence.Lost,
		reason:  "acknowledged although its worker process had died",
		advice:  "requeue a message whose worker has died",
	}
	errorSwallowed = &cause{
		word:    "error-swallowed",
		outcome: evidence.Lost,
		reason:  "acknowledged although a write had failed",
		advice:  "after an error, undo any duplicate marker, and retry the message or exit without an ack",
	}
	autoAck = &cause{
		word:    "auto-ack",
		outcome: evidence.Lost,
		reason:  "with auto-ack the broker forgets a message on delivery",
		advice:  "turn auto-ack off and acknowledge after the work is committed",
	}
	discarded = &cause{
		word:    CauseRejected,
		outcome: evidence.Lost,
		reason:  "rejected without requeue although its work was not done",
		advice:  "requeue unfinished messages, or give the queue a dead-letter exchange",
	}
	misrouted = &cause{
		word:    "misrouted",
		outcome: evidence.Lost,
		reason:  "published again to %s, where no queue kept it",
		advice:  "declare the retry queue, and publish with confirms and the mandatory flag",
	}
	queueDeleted = &cause{
		word:    "queue-deleted",
		outcome: evidence.Lost,
		reason:  "the queue was deleted with its messages",
		advice:  "declare the queue as durable, and neither auto-delete nor exclusive",
	}
	expired = &cause{
		word:    "dropped",
		outcome: evidence.Lost,
		reason:  "left the queue without an ack: expired, purged, or over a limit of the queue",
		advice:  "do not purge the queue at start-up, and check its TTL and limits",
	}
	erased = &cause{
		word:    "erased",
		outcome: evidence.Lost,
		reason:  "done earlier, but gone from the probe after this fault",
		advice:  "replace stored data atomically: write a new file and rename it, or use one transaction",
	}
	eventLost = &cause{
		word:    "event-lost",
		outcome: evidence.Lost,
		reason:  "its event was never published to %s",
		advice:  "publish the event on redelivery too, or keep it in an outbox until the broker has confirmed it",
	}
)

// The causes of a duplicate.
var (
	redone = &cause{
		word:    "redone",
		outcome: evidence.Duplicated,
		reason:  "handled %s times",
		advice:  "store the message's ID under a unique key in the same transaction as the work",
	}
	uncommitted = &cause{
		word:    "uncommitted",
		outcome: evidence.Duplicated,
		reason:  "done before this fault but not committed, so handled %s times",
		advice:  redone.advice,
	}
	offsetTooLow = &cause{
		word:    "offset-too-low",
		outcome: evidence.Duplicated,
		reason:  "handled %s times; the program commits an offset that is one too low",
		advice:  "commit the message's offset plus 1, and " + redone.advice,
	}
	eventRepeated = &cause{
		word:    CauseEventRepeated,
		outcome: evidence.Duplicated,
		reason:  "its event was published to %s more than once",
		advice:  "give each event a stable ID, and let its consumers drop duplicates",
	}
)

// The causes of a stuck program.
var (
	crashLoop = &cause{
		word:    "crash-loop",
		outcome: evidence.Stuck,
		reason:  "every start ends: %s",
		advice:  "handle what a crash leaves behind, such as an existing row or a stale lock",
	}
	deaf = &cause{
		word:    "not-consuming",
		outcome: evidence.Stuck,
		reason:  "the program runs but has not subscribed again within %s",
		advice: "reconnect or exit when the connection breaks, and let locks expire; " +
			"raise --timeout if the program only starts slowly",
	}
	hangs = &cause{
		word:    "hangs",
		outcome: evidence.Stuck,
		reason:  "the program runs but has finished no message for %s",
		advice:  "let locks expire, and acknowledge duplicates too; raise --timeout if the program is only slow",
	}
	unanswered = &cause{
		word:    "unanswered",
		outcome: evidence.Stuck,
		reason:  "its work failed, and the program has neither acknowledged nor requeued it for %s",
		advice:  "requeue the message or exit when a write fails or a worker dies",
	}
	circles = &cause{
		word:    "circles",
		outcome: evidence.Stuck,
		reason:  "delivered again and again for %s",
		advice:  "acknowledge a message whose work is done, and let unfinished claims expire",
	}
)

// The cause of a message without a result.
var (
	waiting = &cause{
		word:    "waiting",
		outcome: evidence.Inconclusive,
		reason:  "still waits in %s",
	}
)
