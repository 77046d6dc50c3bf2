package scenario

import "github.com/mqlab/mqlab/gate"

// CheckpointMeanings describes the state of a role at each checkpoint.
func CheckpointMeanings() map[gate.Checkpoint]string {
	return map[gate.Checkpoint]string{
		gate.BeforePublish:  "the next operation is the send",
		gate.BeforeConfirm:  "the message is sent, but the broker's confirm is not handled yet",
		gate.AfterConfirm:   "the broker has confirmed the message",
		gate.BeforeMarkSent: "the broker has the message, but the outbox row is not marked as sent yet",
		gate.AfterDelivery:  "the consumer has received the message and done nothing else",
		gate.AfterCheck:     "the duplicate check has found no earlier result",
		gate.AfterClaim:     "a dedupe marker is written",
		gate.BeforeEffect:   "the next operation is the call to the external service",
		gate.AfterEffect:    "the external service has performed an irreversible side effect",
		gate.BeforeCommit:   "the next operation commits the business transaction",
		gate.AfterCommit:    "the business row is durable",
		gate.BeforeRetry:    "the handler has failed; the next operation schedules a retry",
		gate.BeforeDLQ:      "the last attempt has failed; the next operation sends the dead letter",
		gate.AfterDLQ:       "the broker has the dead letter, and the original is not acknowledged yet",
		gate.BeforeAck:      "the next operation is the acknowledgement",
		gate.AfterAck:       "the broker has the acknowledgement",
	}
}
