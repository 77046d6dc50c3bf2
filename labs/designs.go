package labs

import (
	"maps"
	"slices"

	"github.com/mqlab/mqlab/gate"
)

// Design is the order in which a consumer claims, writes and acknowledges.
type Design struct {
	Promise string // what it promises, or where it breaks
	Wrong   bool   // it exists to be caught
	Keyed   bool   // it uses consumer.key
	Markers string // the database where it keeps its markers; empty: that of the business rows
	Seeded  bool   // setup writes a WAIT_PAY order per message for it
	// First and Again are the checkpoints of a delivery whose work was never
	// done and of one whose work the design knows to be done. Checkpoints
	// inside the business transaction stand in InTx.
	First, Again []gate.Checkpoint
	InTx         []gate.Checkpoint
	// Pool are the checkpoints that a worker passes beside the loop: one that
	// stands there does not keep the process from getting to others.
	Pool []gate.Checkpoint
}

// Affects reports whether the design does something outside the database, at the sink.
func (d Design) Affects() bool { return slices.Contains(d.First, gate.BeforeEffect) }

// AcksFirst reports whether a delivery is acknowledged before its work is done.
func (d Design) AcksFirst() bool {
	return slices.Index(d.First, gate.AfterAck) < slices.Index(d.First, gate.AfterCommit)
}

// Designs is the table of consumer designs. A test walks each one with a
// recording gate and must see exactly these orders.
func Designs() map[string]Design {
	const (
		delivery, claim, commit = gate.AfterDelivery, gate.AfterClaim, gate.BeforeCommit
		committed, ack, acked   = gate.AfterCommit, gate.BeforeAck, gate.AfterAck
		affect, affected        = gate.BeforeEffect, gate.AfterEffect
	)
	list := func(c ...gate.Checkpoint) []gate.Checkpoint { return c }
	skip := list(delivery, ack, acked)
	plainOrder := list(delivery, commit, committed, ack, acked)
	return map[string]Design{
		"transactional-dedupe": {Promise: "marker and business row in one transaction, then the ack: every redelivery is skipped", Keyed: true,
			First: list(delivery, claim, commit, committed, ack, acked), Again: skip, InTx: list(claim, commit)},
		"state-machine": {Promise: "UPDATE ... WHERE status='WAIT_PAY': a second try changes nothing", Seeded: true,
			First: plainOrder, Again: plainOrder, InTx: list(commit)},
		"account-flow": {Promise: "a movement of money under a unique number, and the balance, in one transaction: the number is taken the second time", Keyed: true,
			First: plainOrder, Again: skip, InTx: list(commit)},
		"balance-only": {Promise: "the balance alone: a redelivery adds the amount again, and nobody can tell", Wrong: true,
			First: plainOrder, Again: plainOrder, InTx: list(commit)},
		"check-then-insert": {Promise: "looks for the business row, then writes it: two consumers look before either writes", Wrong: true,
			First: list(delivery, gate.AfterCheck, commit, committed, ack, acked), Again: skip, InTx: list(commit)},
		"no-dedupe": {Promise: "no marker at all: a redelivery writes a second row", Wrong: true,
			First: plainOrder, Again: plainOrder, InTx: list(commit)},
		"memory-dedupe": {Promise: "ids kept in a map: forgotten with the process", Wrong: true, Keyed: true,
			First: plainOrder, Again: skip, InTx: list(commit)},
		"skip-redelivered": {Promise: "skips what the broker marks as redelivered: loses what was never finished", Wrong: true,
			First: plainOrder, Again: skip, InTx: list(commit)},
		"split-transaction": {Promise: "marker committed alone before the work: a crash between them loses the work", Wrong: true, Keyed: true,
			First: list(delivery, claim, commit, committed, ack, acked), Again: skip, InTx: list(commit)},
		"setnx": {Promise: "a marker in Redis before the work: the two never commit together, so a crash between them loses the work", Wrong: true, Keyed: true, Markers: Redis,
			First: list(delivery, claim, commit, committed, ack, acked), Again: skip, InTx: list(commit)},
		"business-first": {Promise: "business row committed before the marker: a crash between them doubles the row", Wrong: true, Keyed: true,
			First: list(delivery, commit, committed, claim, ack, acked), Again: skip, InTx: list(commit)},
		"effect-then-commit": {Promise: "an effect outside, then marker and business row in one transaction: a crash between them repeats the effect", Wrong: true, Keyed: true,
			First: list(delivery, affect, affected, claim, commit, committed, ack, acked), Again: skip, InTx: list(claim, commit)},
		"two-phase-claim": {Promise: "marker begun, effect, marker finished with the business row: who finds it begun asks whether the effect was done", Keyed: true,
			First: list(delivery, claim, affect, affected, commit, committed, ack, acked), Again: skip, InTx: list(commit)},
		"ack-first": {Promise: "acknowledges before the work: a crash in between loses it", Wrong: true, Keyed: true,
			First: list(delivery, ack, acked, claim, commit, committed), Again: skip, InTx: list(claim, commit)},
		"async-pool": {Promise: "hands over to a pool and acknowledges at once: what is still in the pool is lost", Wrong: true, Keyed: true,
			First: list(delivery, ack, acked, claim, commit, committed), Again: skip, InTx: list(claim, commit), Pool: list(claim, commit, committed)},
	}
}

// DesignNames lists the designs in alphabetical order.
func DesignNames() []string { return slices.Sorted(maps.Keys(Designs())) }
