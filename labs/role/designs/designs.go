// Package designs implements the consumer designs. A design is the order in which a consumer
// claims a message, writes the business row and acknowledges. Each design has its own file,
// which states the guarantee and the failure mode. The flawed designs exist so that labs can
// catch them.
package designs

import (
	"context"
	"errors"
	"fmt"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// ErrDuplicate means that a marker with the same key already exists.
var ErrDuplicate = errors.New("the key is already claimed")

// ErrConflict means that a concurrent transaction interfered. A retry can succeed.
var ErrConflict = errors.New("conflict with another transaction")

// ErrDatabaseLost means that the database is unreachable or rejects all writes. The outcome of
// the last command is unknown, and the next delivery would fail too.
var ErrDatabaseLost = errors.New("the database cannot be used")

// Design handles deliveries sequentially.
type Design interface {
	// Handle does a delivery's work and acknowledges it. An error means that
	// the work was not done, or that the acknowledgement failed.
	Handle(ctx context.Context, w *Work) error
	// Drain waits for all background work to finish.
	Drain(ctx context.Context) error
}

// Work is a delivery together with the resources that a design needs.
type Work struct {
	Key         string // the dedupe key
	MessageID   string
	Order       scenario.Order
	Redelivered bool // the broker's redelivery flag
	Store       Store
	Sink        Sink
	Markers     Markers
	Forgets     bool // a marker in Markers is deleted when the work fails

	// Reach reports a checkpoint. The call may never return (halt), return late (hold) or return
	// an error (fail).
	Reach func(context.Context, gate.Checkpoint) error
	// Confirm acknowledges the delivery and waits until the broker has the acknowledgement.
	Confirm func(context.Context) error
	// Log writes a line about this delivery.
	Log func(status string, pairs ...scenario.Pair)
	// Blame logs the failure of work that was already acknowledged. A non-nil result ends the role.
	Blame func(error) error
}

// Sink is the external service that performs a delivery's side effect.
type Sink interface {
	// Affect performs the irreversible side effect. After an error, the outcome is unknown.
	Affect(ctx context.Context) error
	// Affected reports whether the side effect was performed.
	Affected(ctx context.Context) (bool, error)
}

// Markers are dedupe markers outside the business database.
type Markers interface {
	// Set writes a marker and reports whether it is new.
	Set(ctx context.Context, key string) (bool, error)
	Delete(ctx context.Context, key string) error
}

// Store is the business database.
type Store interface {
	// InTx runs f in a transaction, which is durable when InTx returns nil.
	InTx(ctx context.Context, f func(Tx) error) error
	// Written reports whether the business row exists.
	Written(ctx context.Context, orderID string) (bool, error)
	// Claimed reports whether the marker exists.
	Claimed(ctx context.Context, key string) (bool, error)
	// Begun reports whether the marker exists and is unfinished.
	Begun(ctx context.Context, key string) (bool, error)
}

// Tx is a transaction of the business database.
type Tx interface {
	// Claim writes a dedupe marker, or returns ErrDuplicate if the marker exists.
	Claim(ctx context.Context, key string) error
	// Begin is like Claim, but marks the work as unfinished.
	Begin(ctx context.Context, key string) error
	// Finish marks the work as finished.
	Finish(ctx context.Context, key string) error
	// Insert writes a business row. By default, only the design prevents a duplicate row.
	Insert(ctx context.Context, o scenario.Order, messageID string) error
	// Flow records a payment under its number, or returns ErrDuplicate if the number exists.
	Flow(ctx context.Context, number string, o scenario.Order) error
	// Credit adds the order's amount to its customer's balance.
	Credit(ctx context.Context, o scenario.Order) error
	// Pay moves an order from WAIT_PAY to PAID and returns the number of changed rows.
	Pay(ctx context.Context, o scenario.Order, messageID string) (affected int64, err error)
}

// New returns a new instance of the named design. The name must be in scenario.Designs.
func New(name string) (Design, error) {
	designs := map[string]Design{
		"transactional-dedupe": TransactionalDedupe{},
		"no-dedupe":            NoDedupe{},
		"ack-first":            AckFirst{},
		"split-transaction":    SplitTransaction{},
		"business-first":       BusinessFirst{},
		"memory-dedupe":        NewMemoryDedupe(),
		"skip-redelivered":     SkipRedelivered{},
		"state-machine":        StateMachine{},
		"effect-then-commit":   EffectThenCommit{},
		"two-phase-claim":      TwoPhaseClaim{},
		"account-flow":         AccountFlow{},
		"balance-only":         BalanceOnly{},
		"check-then-insert":    CheckThenInsert{},
		"setnx":                SetNX{},
		"async-pool":           NewAsyncPool(),
	}
	if d, ok := designs[name]; ok {
		return d, nil
	}
	return nil, fmt.Errorf("no design is named %q", name)
}

// Ack acknowledges the delivery between the before-ack and after-ack checkpoints.
func (w *Work) Ack(ctx context.Context) error {
	if err := w.Reach(ctx, gate.BeforeAck); err != nil {
		return err
	}
	if err := w.Confirm(ctx); err != nil {
		return err
	}
	return w.Reach(ctx, gate.AfterAck)
}

// callService calls the sink between its two checkpoints.
func (w *Work) callService(ctx context.Context) error {
	if err := w.Reach(ctx, gate.BeforeEffect); err != nil {
		return err
	}
	if err := w.Sink.Affect(ctx); err != nil {
		return err
	}
	return w.Reach(ctx, gate.AfterEffect)
}

// commitRow writes the business row in a transaction of its own.
func (w *Work) commitRow(ctx context.Context) error {
	return w.commit(ctx, func(tx Tx) error { return tx.Insert(ctx, w.Order, w.MessageID) })
}

// commit runs work in a transaction. On ErrDuplicate, commit rolls back, logs the duplicate
// and returns nil.
func (w *Work) commit(ctx context.Context, work func(Tx) error) error {
	err := w.Store.InTx(ctx, func(tx Tx) error {
		if err := work(tx); err != nil {
			return err
		}
		return w.Reach(ctx, gate.BeforeCommit)
	})
	switch {
	case errors.Is(err, ErrDuplicate):
		w.Log("duplicate_skipped")
		return nil
	case err != nil:
		return err
	}
	w.Log("business_committed")
	return w.Reach(ctx, gate.AfterCommit)
}

// skipAndAck logs and acknowledges a duplicate.
func (w *Work) skipAndAck(ctx context.Context) error {
	w.Log("duplicate_skipped")
	return w.Ack(ctx)
}

// sequential provides Drain for designs that finish their work in Handle.
type sequential struct{}

// Drain returns at once, because there is no background work.
func (sequential) Drain(context.Context) error { return nil }
