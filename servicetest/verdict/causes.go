package verdict

import "github.com/mqlab/mqlab/evidence"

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
		reason:  "its redelivery was acknowledged without the work",
		remedy:  closeGap,
	}
	skippedAfter   = skipped.saying("%s was its last write before the fault, and the redelivery was skipped")
	skippedStep    = skipped.saying("its redelivery was acknowledged without the step %s")
	skippedInBatch = skipped.with("it came in a batch with messages that were already stored, and the batch's write did not store it",
		"let the write of a batch go on after a duplicate, as an unordered insert or an upsert does")
	skippedInStall = skipped.with("its redelivery was acknowledged while its first write was still stalled",
		"acknowledge a redelivery only when the work is committed, and not because another attempt has begun it")
	rewritten = &cause{
		word:    "redone",
		outcome: evidence.Lost,
		reason:  "its work was complete, and then it came again and was written differently",
		advice:  "skip a message that is already stored, or let the second write store the same values as the first",
	}
	abandoned = &cause{
		word:    "abandoned",
		outcome: evidence.Lost,
		reason:  "stored and acknowledged, but never finished after a fault %s",
		advice:  "keep a stored message until its work is committed, and take up all unfinished work after a restart",
	}
	overwritten = &cause{
		word:    "overwritten",
		outcome: evidence.Lost,
		reason:  "its write was done, and is missing after two instances have written at once",
		advice:  "lock the data that you read and write back, or change the data in a single statement",
	}
	notShown = &cause{
		word:     "not-shown",
		outcome:  evidence.Lost,
		reason:   "acknowledged after a write for it, but missing from the probe",
		unprobed: "acknowledged after a write for it, but not done",
	}
	notShownInBatch = notShown.with(skippedInBatch.reason, skippedInBatch.advice)
	ackedUndone     = &cause{
		word:     "acked-undone",
		outcome:  evidence.Lost,
		reason:   "acknowledged, but missing from the probe",
		unprobed: "acknowledged, but not done",
	}
	lostWithMalformed = &cause{
		word:    "lost-with-malformed",
		outcome: evidence.Lost,
		reason:  "acknowledged without its work, in a batch with a truncated message",
		advice:  "catch an error for each message, and not for the whole batch",
	}
	malformedAccepted = &cause{
		word:    "malformed-accepted",
		outcome: evidence.Duplicated, // the nearest outcome: there is more work than there were valid messages
		reason:  "a truncated message was handled like a valid one: %s",
		advice:  "reject a message that cannot be parsed, instead of going on with empty values",
	}
	mixedFilters = &cause{
		word:    "mixed-filters",
		outcome: evidence.Lost,
		reason:  "passed over, and the members of the group subscribe with different filters: %s",
		advice:  "let all members of a group subscribe with the same tags, or give each filter its own group",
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
	committedFirst = committedEarly.with("the program commits an offset before it does the work",
		"commit an offset only after the work for it and for all lower offsets; the call that reads a message may also commit it")
	timerCommit = &cause{
		word:    "timer-commit",
		outcome: evidence.Lost,
		reason:  "a timer committed its offset before its work was stored",
		advice:  "turn auto-commit off (enable.auto.commit=false in a Kafka client), and commit after the work",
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
		reason:  "acknowledged after %s although its work was not done",
		advice:  "at a shutdown, finish the messages in hand or leave them unacknowledged",
	}
	childStopped = &cause{
		word:    "child-stopped",
		outcome: evidence.Lost,
		reason:  "%s reached the child processes too, and unfinished work was acknowledged",
		advice:  "under systemd, set KillMode=mixed so that only the main process gets the signal",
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
		reason:  "acknowledged although %s",
		advice:  "after an error, roll back what marks the message as done, and retry it or exit without an ack",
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
		advice:  "requeue unfinished messages, or give the queue a dead-letter exchange that leads to a queue",

		mayBeKept: true,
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
		remedy:  keepQueue,
	}
	expired = &cause{
		word:    "dropped",
		outcome: evidence.Lost,
		reason:  "left the queue without an ack: expired, purged, or over a limit of the queue",
		advice:  "do not purge the queue at start-up, and check its TTL and limits",
	}
	deliveryLimit = &cause{
		word:    "delivery-limit",
		outcome: evidence.Lost,
		reason:  "returned to its quorum queue more than %s times, and RabbitMQ 4 then drops a message",
		advice:  "retry through a delay queue, or give the queue a dead-letter exchange or a higher x-delivery-limit",
	}
	limitAfterNacks = deliveryLimit.saying("nacked more than %s times in a quorum queue, and RabbitMQ 4.0 to 4.2 then drop a message")
	erased          = &cause{
		word:    "erased",
		outcome: evidence.Lost,
		reason:  "done earlier, but gone after this fault",
		advice:  "replace stored data in a single step",
		remedy:  replaceAtOnce,
	}
	eventLost = &cause{
		word:    "event-lost",
		outcome: evidence.Lost,
		reason:  "its event was never published to %s",
		advice:  "publish the event also when the message is already stored, or keep it in an outbox",
		remedy:  publishAgain,
	}
	eventUnconfirmed = eventLost.with("its event was lost without notice, because the program asks for no confirms: %s",
		"turn publisher confirms on, and wait for the confirm before you mark or acknowledge the message")
	eventRefused = eventLost.with("acknowledged although its event had failed: %s",
		"check the result of each publish, and retry the message or set it aside after a failure")
	eventOvertaken = eventLost.with("acknowledged before the broker had its event for %s",
		"wait for the broker's confirm before the ack")
	eventInFlight = eventLost.with("%s, and the event was lost in the crash",
		"wait for the broker's confirm before you mark or acknowledge the message")
	eventForgotten = eventLost.with("its event for %s was not published after an outage and a restart",
		"keep the event until the broker has confirmed it, and do not take an error or a timeout for a confirm")
	eventOvertakenByTimer = eventLost.with("a timer committed its offset before the broker had its event for %s",
		"turn auto-commit off, and commit after the broker has confirmed the event")
	effectMissed = &cause{
		word:    "effect-missed",
		outcome: evidence.Lost,
		reason:  "%s",
		advice:  "repeat that write on redelivery too, or keep it in an outbox; use --ignore-events if it may go missing",
	}
	transientEvent = &cause{
		word:    "transient-event",
		outcome: evidence.Lost,
		reason:  "the events to %s are transient, so a restart of the broker removes them",
		advice:  "publish persistent messages (delivery mode 2) to durable queues, or name the destination in --ignore-events",
	}
	transientQueue = &cause{
		word:    "transient-queue",
		outcome: evidence.Lost,
		reason:  "the queue %s is not durable, so a restart of the broker deletes its messages",
		advice:  "declare the queue as durable",
	}
)

const outbox = "write the event into an outbox in the transaction of the row, and remove it only after the broker's confirm"

// The causes of a loss that only a request can have.
var (
	ghost = &cause{
		word:    "ghost-event",
		outcome: evidence.Lost,
		reason:  "a ghost event: its event was published, but its row is missing%s",
		advice:  "publish an event only when its row is committed, for example from an outbox",
	}
	halfDone = &cause{
		word:    "half-done",
		outcome: evidence.Lost,
		reason:  "the request has failed, but a part of its work remains%s",
		advice:  "do all the work of a request in one transaction, or finish it after a restart",
	}
	halfGhost = ghost.with("a ghost event: its half message was committed, but its row is missing%s",
		"commit a half message only if its row exists, also in the broker's check")
	eventUnlisted        = eventLost.saying("its event is missing from the event probe")
	storedWithoutEvent   = eventLost.with("stored, but %s", outbox).fitted(useOutbox)
	answeredWithoutEvent = eventLost.with("answered, but %s", outbox).fitted(useOutbox)
	repeatedWithoutEvent = eventLost.with("repeated and answered, but %s", outbox).fitted(useOutbox)
	answeredAfterError   = eventLost.with("answered as a success although %s", outbox).fitted(useOutbox)
	requestEventInFlight = eventLost.with(eventInFlight.reason, outbox).fitted(useOutbox)
	requestEventFailed   = eventLost.with("answered as a success although its event had failed: %s", outbox).fitted(useOutbox)
	eventNotRepeated     = eventLost.with("its event failed after the answer, and was not published again: %s",
		"keep the event until the broker has confirmed it; if your relay tries again later, raise --settle")
	requestUnconfirmed = eventLost.with(eventUnconfirmed.reason, "turn publisher confirms on; "+outbox).fitted(useOutbox)
	halfUncommitted    = eventLost.with("stored, but its half message for %s was never committed",
		"answer the broker's check from the database, and not from memory")
)

// The causes of a duplicate.
var (
	redone = &cause{
		word:    "redone",
		outcome: evidence.Duplicated,
		reason:  "handled %s times",
		advice:  "store the message's ID under a unique key in the same transaction as the work",
		remedy:  checkDuplicates,
	}
	uncommitted = &cause{
		word:    "uncommitted",
		outcome: evidence.Duplicated,
		reason:  "it was finished before this fault, but the broker had no ack or offset for it yet, so it was handled %s times",
		advice:  redone.advice,
		remedy:  checkDuplicates,
	}
	offsetTooLow = &cause{
		word:    "offset-too-low",
		outcome: evidence.Duplicated,
		reason:  "handled %s times; the program commits an offset that is one too low",
		advice:  "commit the message's offset plus 1, and " + redone.advice,
	}
	renamed = &cause{
		word:    "new-id",
		outcome: evidence.Duplicated,
		reason:  "arrived under two message IDs, and was handled %s times",
		advice:  "recognize a duplicate by a key in the body, or let the producer keep the ID for all attempts",
	}
	republished = renamed.with("its event was published again to %s times",
		"give the event its ID when it is stored, so that each attempt to publish it has the same ID")
	raced = &cause{
		word:    "raced",
		outcome: evidence.Duplicated,
		reason:  "two running instances have both worked on it, and it was handled %s times",
		advice:  "let the database refuse the second copy, with a unique key or a lock around the check and the write",
		remedy:  lockOut,
	}
	overran = &cause{
		word:    "overran",
		outcome: evidence.Duplicated,
		reason:  "delivered again while its handler was held for %s times",
		advice:  "let the database refuse the second copy with a unique key, or keep the lease longer than the slowest handler",
		remedy:  extendLease,
	}
	copied = &cause{
		word:    "copied",
		outcome: evidence.Duplicated,
		reason:  "two copies of the request were at work at once, and it was handled %s times",
		advice:  raced.advice,
		remedy:  lockOut,
	}
	retried = &cause{
		word:    "retried",
		outcome: evidence.Duplicated,
		reason:  "delivered once, and %s",
		advice:  "repeat the duplicate check inside the retried transaction, because a failed request may have taken effect",
	}
	multiplied = &cause{
		word:     "multiplied",
		outcome:  evidence.Duplicated,
		reason:   "delivered once, but in the probe %s",
		unprobed: "delivered once, but done %s",
	}
	postRepeated = &cause{
		word:    "post-repeated",
		outcome: evidence.Duplicated,
		reason:  "%s",
		advice:  "derive the request's idempotency key from the message; if it has such a key, name the field in --idempotency-key",
	}
	eventRepeated = &cause{
		word:    CauseEventRepeated,
		outcome: evidence.Duplicated,
		reason:  "its event was published to %s more than once",
		advice:  "give each event a stable ID, and let its consumers drop duplicates",
	}
)

var mailRepeated = postRepeated.with("%s",
	"SMTP cannot recognize a repeated mail; use a provider's API with an idempotency key, or accept it with --ignore-events")

var eventListedTwice = eventRepeated.saying("its event is in the event probe more than once")

// The causes of a stuck program.
var (
	crashLoop = &cause{
		word:    "crash-loop",
		outcome: evidence.Stuck,
		reason:  "every start ends: %s",
		advice:  "handle what a crash leaves behind, such as an existing row or a stale lock",
		remedy:  surviveLeftovers,
	}
	deaf = &cause{
		word:    "not-consuming",
		outcome: evidence.Stuck,
		reason:  "the program runs but has not subscribed again within %s",
		advice:  "exit or let each consumer subscribe again when the connection to the broker breaks",
	}
	neverReady = deaf.with("the restarted program has not subscribed within %s", "")
	hangs      = &cause{
		word:    "hangs",
		outcome: evidence.Stuck,
		reason:  "the program runs but has finished no message for %s (--timeout)",
	}
	objected = &cause{
		word:    "broker-objects",
		outcome: evidence.Stuck,
		reason:  "the program has finished no message since the broker objected: %s",
	}
	staleTag = objected.with(objected.reason,
		"acknowledge a message only once, on the channel that delivered it, and reopen a closed channel")
	disconnected = &cause{
		word:    "never-reconnects",
		outcome: evidence.Stuck,
		reason:  "the connection to %s broke, and the program has sent nothing there since",
		advice:  "reconnect or exit when the connection to a server breaks",
	}
	unanswered = &cause{
		word:    "unanswered",
		outcome: evidence.Stuck,
		reason:  "its work failed, and the program has neither acknowledged nor requeued it for %s",
		advice:  "requeue the message or exit when a write fails or a worker dies",
	}
	refusing = &cause{
		word:    "refuses-requests",
		outcome: evidence.Stuck,
		reason:  "the program runs, but requests have failed for %s",
	}
	circles = &cause{
		word:    "circles",
		outcome: evidence.Stuck,
		reason:  "delivered again and again for %s",
	}
	circlesAsDuplicate = circles.with("its work had been stored before the fault, but it came again and again for %s, and was never acknowledged",
		"acknowledge a message also when you find that its work is already done")
	circlesHalfDone = circles.with("a part of its work had been stored before the fault, but it came again and again for %s, and never got the rest",
		circlesAsDuplicate.advice).fitted(finishAndAck)
	nackCircles = circles.with("a bad message was nacked %s times, until the queue's delivery limit; RabbitMQ 4.3 and later count no nack, and deliver it for ever",
		"give a message back with basic.reject, which counts in every version, or reject it without requeue")
	poisonEnds    = crashLoop.with("a truncated message ends the program at every start: %s", setAside)
	poisonCircles = circles.with("a truncated message circles: it was delivered %s times", setAside)
	poisonBlocks  = hangs.with("after a truncated message, the program has finished no message for %s", setAside)
	poisonKept    = unanswered.with("a truncated message was neither acknowledged nor rejected for %s", setAside)
)

const setAside = "reject or dead-letter a message that cannot be read or keeps failing"

var reordered = &cause{
	word:    "reordered",
	outcome: evidence.Reordered,
	reason:  "handled after the later message %s",
}

var reorderedByRetry = reordered.with("delivered again, and handled after the later message %s",
	"retry a failed message in place, before the next message of its key")

// The causes of a message without a result.
var (
	waiting = &cause{
		word:    "waiting",
		outcome: evidence.Inconclusive,
		reason:  "still waits in %s",
	}
	deadAfterError = waiting.with("dead-lettered to %s, although the error was over before this message came", "")
	poisonRetried  = waiting.with("a truncated message was still being retried after %s", "")
)

// The causes that only the job of a queue without a proxy can have.
var (
	neverReturned = &cause{
		word:    "never-returned",
		outcome: evidence.Lost,
		reason:  "%s",
		advice:  "let the queue keep a job until its work is done, and let a worker take over the jobs of a dead worker",
	}
	parked = &cause{
		word:    "parked",
		outcome: evidence.Lost,
		reason:  "moved to %s, and never run again",
		advice:  "let the queue retry a job whose worker has died or stopped",

		mayBeKept: true,
	}
	givenUp = &cause{
		word:    "given-up",
		outcome: evidence.Lost,
		reason:  "%s, and saw no failed set take it",
		advice:  "let the queue retry a failed job, or keep the job in a failed set or a dead-letter queue",

		mayBeKept: true,
	}
	finishedJobCircles = circlesAsDuplicate.saying("its work is done, but the queue has handed it to the worker %s times")
	leased             = waiting.with("lost or still leased: %s", "")
	// unfetched needs a clock that has outlasted every lease, because a leased job may block the next.
	unfetched = hangs.with("the worker runs, but has not fetched a waiting job within %s", "")
)

// The causes that only the state of the stores shows.
var (
	totalRepeated = &cause{
		word:    "total-repeated",
		outcome: evidence.Duplicated,
		reason:  "%s",
		advice:  "change the total only if the duplicate check has passed, and in the same transaction",
		remedy:  changeOnce,
	}
	totalMissed = &cause{
		word:    "total-missed",
		outcome: evidence.Lost,
		reason:  "%s",
		advice:  "change the total in the same transaction as the rest of the work",
		remedy:  closeGap,
	}
	totalGivenUp     = totalMissed.with("%s", errorSwallowed.advice)
	totalOverwritten = overwritten.saying("%s")
	partMissing      = effectMissed.with("%s", "make all changes for a message in one transaction, or finish the rest when it comes again").fitted(closeGap)
	leftOver         = &cause{
		word:    "left-over",
		outcome: evidence.Duplicated,
		reason:  "%s",
		advice:  "make that change only if the duplicate check has passed, and in the same transaction as the work",
		remedy:  changeOnce,
	}
	invariantBroken = &cause{
		word:    "invariant",
		outcome: evidence.Duplicated,
		reason:  "%s",
		advice:  "check the rule under a lock in the transaction that makes the change, or let a constraint enforce it",
	}
	maybeDue = waiting.with("not done yet, but %s", "")
)
