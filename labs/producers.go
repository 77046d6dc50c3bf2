package labs

import (
	"bytes"
	"crypto/rand"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/gate"
)

// Sending is the order in which a producer writes its own data and sends.
type Sending struct {
	Promise string // what it promises, or where it breaks
	Wrong   bool   // it exists to be caught
	Stores  bool   // it has business data of its own
	// First are the checkpoints that a message passes; those inside the transaction of
	// the producer's own data stand in InTx.
	First, InTx []gate.Checkpoint
}

// Producers is the table of producers' designs.
func Producers() map[string]Sending {
	const commit, committed = gate.BeforeCommit, gate.AfterCommit
	send := sendingCheckpoints()
	write, inTx := []gate.Checkpoint{commit, committed}, []gate.Checkpoint{commit}
	return map[string]Sending{
		DefaultProducer: {Promise: "sends, and waits for the broker's word; an error ends it", First: send},
		"retry-same-id": {Promise: "sends again when no answer came, as the same message", First: send},
		"retry-new-id":  {Promise: "sends again when no answer came, as a new message: an id tells nobody that they are one", Wrong: true, First: send},
		"swallow-error": {Promise: "commits its own order, then sends, and ignores it when that fails: nobody ever hears of the order", Wrong: true, Stores: true,
			First: slices.Concat(write, send), InTx: inTx},
		"send-then-commit": {Promise: "sends, then commits its own order: a rollback leaves a message about nothing", Wrong: true, Stores: true,
			First: slices.Concat(send, write), InTx: inTx},
		TransactionalProducer: {Promise: "sends what nobody sees yet, commits its own order, then releases the message; the broker asks back when no word comes (RocketMQ)", Stores: true,
			First: slices.Concat(send[:1], write, send[1:]), InTx: inTx},
		OutboxProducer: {Promise: "writes order and message in one transaction, and sends nothing: a relay does", Stores: true,
			First: write, InTx: inTx},
	}
}

// The designs that are known by name elsewhere.
const (
	DefaultProducer       = "confirmed"
	OutboxProducer        = "outbox"
	TransactionalProducer = "transactional"
)

// ProducerNames lists the designs in alphabetical order.
func ProducerNames() []string { return slices.Sorted(maps.Keys(Producers())) }

// Busy reports whether a step's process does something even while it stands at a
// checkpoint: a pool's worker stands beside the loop, and a producer's transaction
// beside its answers to the broker.
func (sc *Scenario) Busy(s Step) bool {
	if s.RoleName() == RoleProducer {
		return sc.ProducerOf(s).Design == TransactionalProducer
	}
	return len(Designs()[sc.ConsumerOf(s).Design].Pool) > 0
}

// DefaultService is the name of the database of a producer that names none.
const DefaultService = "service"

// What a relay takes as a message's id.
const (
	StoredID = "stored" // the one that stands in the outbox
	FreshID  = "fresh"  // another one each time
)

// sendingCheckpoints are those of whoever sends.
func sendingCheckpoints() []gate.Checkpoint {
	return []gate.Checkpoint{gate.BeforePublish, gate.BeforeConfirm, gate.AfterConfirm}
}

// Renamed is the same event as a new message, under an id of its own.
func (f Fixture) Renamed() Fixture {
	id := f.Envelope.MessageID + "-" + rand.Text()[:6]
	f.Body = bytes.ReplaceAll(f.Body, []byte(f.Envelope.MessageID), []byte(id))
	f.Envelope.MessageID = id
	return f
}
