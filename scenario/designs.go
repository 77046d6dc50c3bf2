package scenario

import (
	"maps"
	"slices"

	"github.com/mqlab/mqlab/gate"
)

// Design is the order in which a consumer claims, writes and acknowledges.
type Design struct {
	Promise string // the design's guarantee, or its flaw
	Wrong   bool   // flawed on purpose
	Keyed   bool   // uses consumer.key
	Markers string // the database for markers; empty: the business database
	Seeded  bool   // setup writes a WAIT_PAY order for each message
	// First lists the checkpoints for a new message, and Again those for a known duplicate. InTx lists
	// the checkpoints inside the business transaction.
	First, Again []gate.Checkpoint
	InTx         []gate.Checkpoint
	// Pool lists the checkpoints that a pool worker passes. The receive loop keeps running while a
	// worker waits there.
	Pool []gate.Checkpoint
}

// Affects reports whether the design has a side effect at the sink.
func (d Design) Affects() bool { return slices.Contains(d.First, gate.BeforeEffect) }

// MarksAlone reports whether the marker is durable at after-claim, without the business row.
func (d Design) MarksAlone() bool {
	return slices.Contains(d.First, gate.AfterClaim) && !d.MarksWithRow()
}

// MarksWithRow reports whether the marker and the business row commit together.
func (d Design) MarksWithRow() bool { return slices.Contains(d.InTx, gate.AfterClaim) }

// AcksFirst reports whether a delivery is acknowledged before its work is done.
func (d Design) AcksFirst() bool {
	return slices.Index(d.First, gate.AfterAck) < slices.Index(d.First, gate.AfterCommit)
}

// Designs returns the consumer designs. A test runs each design against a recording gate and
// expects exactly these checkpoint orders.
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
		"transactional-dedupe": {
			Promise: "commits marker and business row together, then acks: every redelivery is skipped",
			Keyed:   true,
			First:   list(delivery, claim, commit, committed, ack, acked),
			Again:   skip,
			InTx:    list(claim, commit),
		},
		"state-machine": {
			Promise: "UPDATE ... WHERE status='WAIT_PAY': a second attempt changes nothing",
			Seeded:  true,
			First:   plainOrder,
			Again:   plainOrder,
			InTx:    list(commit),
		},
		"account-flow": {
			Promise: "commits a uniquely numbered ledger entry with the balance: a duplicate violates the unique key",
			Keyed:   true,
			First:   plainOrder,
			Again:   skip,
			InTx:    list(commit),
		},
		"balance-only": {
			Promise: "updates only the balance: a redelivery silently adds the amount again",
			Wrong:   true,
			First:   plainOrder,
			Again:   plainOrder,
			InTx:    list(commit),
		},
		"check-then-insert": {
			Promise: "checks for the business row, then inserts: two consumers can both check before either inserts",
			Wrong:   true,
			First:   list(delivery, gate.AfterCheck, commit, committed, ack, acked),
			Again:   skip,
			InTx:    list(commit),
		},
		"no-dedupe": {
			Promise: "no marker at all: a redelivery writes a second row",
			Wrong:   true,
			First:   plainOrder,
			Again:   plainOrder,
			InTx:    list(commit),
		},
		"memory-dedupe": {
			Promise: "keeps IDs in memory: a restart forgets them",
			Wrong:   true,
			Keyed:   true,
			First:   plainOrder,
			Again:   skip,
			InTx:    list(commit),
		},
		"skip-redelivered": {
			Promise: "skips messages marked as redelivered: unfinished work is lost",
			Wrong:   true,
			First:   plainOrder,
			Again:   skip,
			InTx:    list(commit),
		},
		"split-transaction": {
			Promise: "commits the marker before the work: a crash between them loses the work",
			Wrong:   true,
			Keyed:   true,
			First:   list(delivery, claim, commit, committed, ack, acked),
			Again:   skip,
			InTx:    list(commit),
		},
		"setnx": {
			Promise: "sets a marker in Redis before the work: the two never commit together, so a crash between them loses the work",
			Wrong:   true,
			Keyed:   true,
			Markers: Redis,
			First:   list(delivery, claim, commit, committed, ack, acked),
			Again:   skip,
			InTx:    list(commit),
		},
		"business-first": {
			Promise: "commits the business row before the marker: a crash between them duplicates the row",
			Wrong:   true,
			Keyed:   true,
			First:   list(delivery, commit, committed, claim, ack, acked),
			Again:   skip,
			InTx:    list(commit),
		},
		"effect-then-commit": {
			Promise: "calls an external service, then commits marker and business row: a crash between them repeats the effect",
			Wrong:   true,
			Keyed:   true,
			First:   list(delivery, affect, affected, claim, commit, committed, ack, acked),
			Again:   skip,
			InTx:    list(claim, commit),
		},
		"two-phase-claim": {
			Promise: "marks the work as begun, calls the service, then commits the finished marker with the business row: after a crash, the consumer asks the service whether the effect happened",
			Keyed:   true,
			First:   list(delivery, claim, affect, affected, commit, committed, ack, acked),
			Again:   skip,
			InTx:    list(commit),
		},
		"ack-first": {
			Promise: "acknowledges before the work: a crash in between loses the message",
			Wrong:   true,
			Keyed:   true,
			First:   list(delivery, ack, acked, claim, commit, committed),
			Again:   skip,
			InTx:    list(claim, commit),
		},
		"async-pool": {
			Promise: "hands the message to a pool and acknowledges at once: a crash loses the messages in the pool",
			Wrong:   true,
			Keyed:   true,
			First:   list(delivery, ack, acked, claim, commit, committed),
			Again:   skip,
			InTx:    list(claim, commit),
			Pool:    list(claim, commit, committed),
		},
	}
}

// DesignNames lists the designs in alphabetical order.
func DesignNames() []string { return slices.Sorted(maps.Keys(Designs())) }
