package consumertest

import (
	"strings"

	"github.com/mqlab/mqlab/labs/evidence"
)

// cause is a reason why a message was not handled exactly once.
type cause struct {
	word    string // for programs that read the report
	outcome evidence.Outcome
	reason  string // %s stands for a detail
	advice  string
}

func (c *cause) explain(detail string) string { return strings.ReplaceAll(c.reason, "%s", detail) }

var (
	skipped = &cause{"skipped", evidence.Lost, "interrupted half-way, then skipped on redelivery",
		"write the duplicate marker and the work in one transaction, or let an unfinished claim expire"}
	ackedEarly = &cause{"acked-early", evidence.Lost, "acknowledged before its work was stored",
		"acknowledge a message only after its own work is committed"}
	committedEarly = &cause{"committed-early", evidence.Lost, "a commit passed its offset before its work was stored",
		"commit an offset only when all messages below that offset are done"}
	timerCommit = &cause{"timer-commit", evidence.Lost, "a timer committed its offset before its work was stored",
		"turn auto-commit off, or hand an offset to the client only after the work"}
	startsAtLatest = &cause{"starts-at-latest", evidence.Lost, "the group had no offset yet, and the next instance began at the end of the topic",
		"start at the earliest offset (auto.offset.reset=earliest), or commit when a partition is assigned"}
	startsLater = &cause{"passed-over", evidence.Lost, "the next instance went on from a later offset",
		"store an offset together with the work below that offset, and do not seek past it"}
	offsetTooHigh = &cause{"offset-too-high", evidence.Lost, "skipped, because the program commits an offset beyond the messages that it has received",
		"commit the message's offset plus 1"}
	unsubscribed = &cause{"unsubscribed", evidence.Lost, "left the subscription without an ack",
		"close the consumer instead of unsubscribing, and do not seek at start-up"}
	ackedAtStop = &cause{"acked-at-stop", evidence.Lost, "acknowledged after SIGTERM although its work was not done",
		"on SIGTERM, finish the messages in hand or leave them unacknowledged"}
	childStopped = &cause{"child-stopped", evidence.Lost, "SIGTERM reached the child processes too, and unfinished work was acknowledged",
		"under systemd, set KillMode=mixed so that only the main process gets SIGTERM"}
	workerLost = &cause{"worker-lost", evidence.Lost, "acknowledged although its worker process had died",
		"requeue a message whose worker has died"}
	errorSwallowed = &cause{"error-swallowed", evidence.Lost, "acknowledged although a write had failed",
		"after an error, undo any duplicate marker, and retry the message or exit without an ack"}
	autoAck = &cause{"auto-ack", evidence.Lost, "with auto-ack the broker forgets a message on delivery",
		"turn auto-ack off and acknowledge after the work is committed"}
	discarded = &cause{"rejected", evidence.Lost, "rejected without requeue although its work was not done",
		"requeue unfinished messages, or give the queue a dead-letter exchange"}
	misrouted = &cause{"misrouted", evidence.Lost, "published again to %s, where no queue kept it",
		"declare the retry queue, and publish with confirms and the mandatory flag"}
	queueDeleted = &cause{"queue-deleted", evidence.Lost, "the queue was deleted with its messages",
		"declare the queue as durable, and neither auto-delete nor exclusive"}
	expired = &cause{"dropped", evidence.Lost, "left the queue without an ack: expired, purged, or over a limit of the queue",
		"do not purge the queue at start-up, and check its TTL and limits"}
	erased = &cause{"erased", evidence.Lost, "done earlier, but gone from the probe after this fault",
		"replace stored data atomically: write a new file and rename it, or use one transaction"}
	eventLost = &cause{"event-lost", evidence.Lost, "its event was never published to %s",
		"publish the event on redelivery too, or keep it in an outbox until the broker has confirmed it"}

	redone = &cause{"redone", evidence.Duplicated, "handled %s times",
		"store the message's ID under a unique key in the same transaction as the work"}
	uncommitted  = &cause{"uncommitted", evidence.Duplicated, "done before this fault but not committed, so handled %s times", redone.advice}
	offsetTooLow = &cause{"offset-too-low", evidence.Duplicated, "handled %s times; the program commits an offset that is one too low",
		"commit the message's offset plus 1, and " + redone.advice}
	eventRepeated = &cause{"event-repeated", evidence.Duplicated, "its event was published to %s more than once",
		"give each event a stable ID, and let its consumers drop duplicates"}

	crashLoop = &cause{"crash-loop", evidence.Stuck, "every start ends: %s",
		"handle what a crash leaves behind, such as an existing row or a stale lock"}
	deaf = &cause{"not-consuming", evidence.Stuck, "the program runs but has not subscribed again within %s",
		"reconnect or exit when the connection breaks, and let locks expire; raise --timeout if the program only starts slowly"}
	hangs = &cause{"hangs", evidence.Stuck, "the program runs but has finished no message for %s",
		"let locks expire, and acknowledge duplicates too; raise --timeout if the program is only slow"}
	unanswered = &cause{"unanswered", evidence.Stuck, "its work failed, and the program has neither acknowledged nor requeued it for %s",
		"requeue the message or exit when a write fails or a worker dies"}
	circles = &cause{"circles", evidence.Stuck, "delivered again and again for %s",
		"acknowledge a message whose work is done, and let unfinished claims expire"}

	waiting = &cause{"waiting", evidence.Inconclusive, "still waits in %s", ""}
)

const notRecovered = "the program had not recovered from an earlier fault"
