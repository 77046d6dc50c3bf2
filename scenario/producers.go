package scenario

import (
	"bytes"
	"crypto/rand"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/gate"
)

// Sending is the order in which a producer writes its own data and sends.
type Sending struct {
	Promise string // the design's guarantee, or its flaw
	Wrong   bool   // flawed on purpose
	Stores  bool   // has its own database
	// First lists the checkpoints that a message passes. InTx lists those inside the producer's
	// database transaction.
	First, InTx []gate.Checkpoint
}

// Producers returns the producer designs.
func Producers() map[string]Sending {
	const commit, committed = gate.BeforeCommit, gate.AfterCommit
	send := sendingCheckpoints()
	write, inTx := []gate.Checkpoint{commit, committed}, []gate.Checkpoint{commit}
	return map[string]Sending{
		DefaultProducer: {Promise: "sends and waits for the broker's confirm; exits on an error", First: send},
		"retry-same-id": {Promise: "resends an unconfirmed message with the same ID", First: send},
		"retry-new-id": {
			Promise: "resends an unconfirmed message with a new ID: consumers cannot detect the duplicate by ID",
			Wrong:   true,
			First:   send,
		},
		"swallow-error": {
			Promise: "commits the order, then sends and ignores a send error: consumers never learn of the order",
			Wrong:   true,
			Stores:  true,
			First:   slices.Concat(write, send),
			InTx:    inTx,
		},
		"send-then-commit": {
			Promise: "sends, then commits the order: a rollback leaves a message without an order",
			Wrong:   true,
			Stores:  true,
			First:   slices.Concat(send, write),
			InTx:    inTx,
		},
		TransactionalProducer: {
			Promise: "sends an invisible half message, commits the order, then releases the message; without a decision the broker checks back (RocketMQ)",
			Stores:  true,
			First:   slices.Concat(send[:1], write, send[1:]),
			InTx:    inTx,
		},
		OutboxProducer: {
			Promise: "commits order and message together; a relay sends the message",
			Stores:  true,
			First:   write,
			InTx:    inTx,
		},
	}
}

// The producer designs that other code refers to by name.
const (
	DefaultProducer       = "confirmed"
	OutboxProducer        = "outbox"
	TransactionalProducer = "transactional"
)

// ProducerNames lists the designs in alphabetical order.
func ProducerNames() []string { return slices.Sorted(maps.Keys(Producers())) }

// Busy reports whether a step's process stays active while waiting at a checkpoint. A pool
// consumer keeps receiving, and a transactional producer keeps answering the broker's checks.
func (sc *Scenario) Busy(s Step) bool {
	if s.RoleName() == RoleProducer {
		return sc.ProducerOf(s).Design == TransactionalProducer
	}
	return len(Designs()[sc.ConsumerOf(s).Design].Pool) > 0
}

// DefaultService is the default name of a producer's database.
const DefaultService = "service"

// The values of relay-id.
const (
	StoredID = "stored" // the ID in the outbox
	FreshID  = "fresh"  // a new ID for each send
)

// sendingCheckpoints returns the checkpoints around a send.
func sendingCheckpoints() []gate.Checkpoint {
	return []gate.Checkpoint{gate.BeforePublish, gate.BeforeConfirm, gate.AfterConfirm}
}

// Renamed returns the same event with a new message ID.
func (f Fixture) Renamed() Fixture {
	id := f.Envelope.MessageID + "-" + rand.Text()[:6]
	f.Body = bytes.ReplaceAll(f.Body, []byte(f.Envelope.MessageID), []byte(id))
	f.Envelope.MessageID = id
	return f
}
