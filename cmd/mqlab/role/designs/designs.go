// Package designs holds the consumer designs, one file each: the order in
// which a consumer claims a message, writes its business row and acknowledges.
// Each comment says what the design promises and where it breaks. The wrong
// ones exist to be caught.
package designs

import (
	"context"
	"errors"
	"fmt"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
)

// ErrDuplicate says that a marker with the same key was there before.
var ErrDuplicate = errors.New("the key was claimed before")

// ErrConflict says that another transaction was in the way: a second try can succeed.
var ErrConflict = errors.New("another transaction was in the way")

// ErrDatabaseLost says that a database does not answer, or takes nothing. Nobody knows then
// what became of the last command, and the next delivery will fare no better.
var ErrDatabaseLost = errors.New("the database cannot be used")

// Design handles deliveries one after the other.
type Design interface {
	// Handle does a delivery's work and acknowledges it. An error means that
	// the work was not done, or that the acknowledgement failed.
	Handle(ctx context.Context, w *Work) error
	// Drain waits until nothing that was handed over is still under way.
	Drain(ctx context.Context) error
}

// Work is one delivery as a design sees it.
type Work struct {
	Key         string // what the dedupe marker is about
	MessageID   string
	Order       labs.Order
	Redelivered bool // the broker's mark
	Store       Store
	Sink        Sink
	Markers     Markers
	Forgets     bool // a marker in Markers is deleted when the work fails

	// Reach is a checkpoint: it may never return (halt), return late (hold) or
	// return an error (fail).
	Reach func(context.Context, gate.Checkpoint) error
	// Confirm sends the acknowledgement and returns when the broker has it.
	Confirm func(context.Context) error
	// Log writes a line about this delivery.
	Log func(status string, pairs ...labs.Pair)
	// Blame logs a failure of work that was acknowledged before it was done; it
	// returns an error that ends the role.
	Blame func(error) error
}

// Sink is where a delivery's work has its effect outside the database.
type Sink interface {
	// Affect does what nobody can take back. After an error it may be done or not.
	Affect(ctx context.Context) error
	// Affected asks whether it was done.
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
	// InTx runs f in one transaction that is durable when InTx returns nil.
	InTx(ctx context.Context, f func(Tx) error) error
	// Written reports whether a business row is there.
	Written(ctx context.Context, orderID string) (bool, error)
	// Claimed reports whether a marker is there.
	Claimed(ctx context.Context, key string) (bool, error)
	// Begun reports whether a marker is there whose work is not finished.
	Begun(ctx context.Context, key string) (bool, error)
}

// Tx is a transaction of the business database.
type Tx interface {
	// Claim writes a dedupe marker; one that is there already is ErrDuplicate.
	Claim(ctx context.Context, key string) error
	// Begin writes a marker of work that is not finished; see Claim.
	Begin(ctx context.Context, key string) error
	// Finish says of a marker that its work is.
	Finish(ctx context.Context, key string) error
	// Insert writes a business row; nothing but the design prevents a second one.
	Insert(ctx context.Context, o labs.Order, messageID string) error
	// Flow writes the movement of money under its number; one that is there already is
	// ErrDuplicate.
	Flow(ctx context.Context, number string, o labs.Order) error
	// Credit adds the order's amount to its customer's balance.
	Credit(ctx context.Context, o labs.Order) error
	// Pay moves an order from WAIT_PAY to PAID and says how many rows changed.
	Pay(ctx context.Context, o labs.Order, messageID string) (affected int64, err error)
}

// New returns a design by its name. It fails for a name that is not in
// labs.Designs.
func New(name string) (Design, error) {
	switch name {
	case "transactional-dedupe":
		return TransactionalDedupe{}, nil
	case "no-dedupe":
		return NoDedupe{}, nil
	case "ack-first":
		return AckFirst{}, nil
	case "split-transaction":
		return SplitTransaction{}, nil
	case "business-first":
		return BusinessFirst{}, nil
	case "memory-dedupe":
		return NewMemoryDedupe(), nil
	case "skip-redelivered":
		return SkipRedelivered{}, nil
	case "state-machine":
		return StateMachine{}, nil
	case "effect-then-commit":
		return EffectThenCommit{}, nil
	case "two-phase-claim":
		return TwoPhaseClaim{}, nil
	case "account-flow":
		return AccountFlow{}, nil
	case "balance-only":
		return BalanceOnly{}, nil
	case "check-then-insert":
		return CheckThenInsert{}, nil
	case "setnx":
		return SetNX{}, nil
	case "async-pool":
		return NewAsyncPool(), nil
	}
	return nil, fmt.Errorf("no design is named %q", name)
}

// Ack is the acknowledgement between its two checkpoints.
func (w *Work) Ack(ctx context.Context) error {
	if err := w.Reach(ctx, gate.BeforeAck); err != nil {
		return err
	}
	if err := w.Confirm(ctx); err != nil {
		return err
	}
	return w.Reach(ctx, gate.AfterAck)
}

// affect calls the sink between its two checkpoints.
func (w *Work) affect(ctx context.Context) error {
	if err := w.Reach(ctx, gate.BeforeEffect); err != nil {
		return err
	}
	if err := w.Sink.Affect(ctx); err != nil {
		return err
	}
	return w.Reach(ctx, gate.AfterEffect)
}

// insert writes the business row in a transaction of its own.
func (w *Work) insert(ctx context.Context) error {
	return w.commit(ctx, func(tx Tx) error { return tx.Insert(ctx, w.Order, w.MessageID) })
}

// claimAndInsert writes marker and business row in one transaction.
func (w *Work) claimAndInsert(ctx context.Context) error {
	return w.commit(ctx, func(tx Tx) error {
		if err := tx.Claim(ctx, w.Key); err != nil {
			return err
		}
		if err := w.Reach(ctx, gate.AfterClaim); err != nil {
			return err
		}
		return tx.Insert(ctx, w.Order, w.MessageID)
	})
}

// commit does the work in one transaction. What was there before makes it a duplicate:
// nothing of the transaction stays, and nothing more is done.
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

// skipped acknowledges what was done before.
func (w *Work) skipped(ctx context.Context) error {
	w.Log("duplicate_skipped")
	return w.Ack(ctx)
}

// sequential is the Drain of every design that does its work in Handle.
type sequential struct{}

// Drain returns at once: nothing is handed over.
func (sequential) Drain(context.Context) error { return nil }
