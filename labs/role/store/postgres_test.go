package store

import (
	"errors"
	"testing"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/scenario"
)

// meet runs two transactions and returns the result of the second. The first commits once the
// second is waiting for its lock.
func meet(t *testing.T, s, look *Store, first, second func(designs.Tx) error) error {
	t.Helper()
	ctx := t.Context()
	answer := make(chan error, 1)
	err := s.InTx(ctx, func(tx designs.Tx) error {
		if err := first(tx); err != nil {
			return err
		}
		go func() { answer <- s.InTx(ctx, second) }()
		for {
			waiting, err := look.found(ctx, "who waits", `SELECT count(*) FROM pg_locks WHERE NOT granted`)
			if waiting || err != nil {
				return err
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return <-answer
}

// SQLite has a single writer, but PostgreSQL transactions contend for a row. The second
// transaction's result depends on the isolation level.
func TestTransactionsThatMeet(t *testing.T) {
	server := databasetest.Open(t, scenario.Postgres)
	ctx := t.Context()
	pay := func(affected *int64) func(designs.Tx) error {
		return func(tx designs.Tx) (err error) {
			*affected, err = tx.Pay(ctx, order("o"), "m")
			return err
		}
	}
	claim := func(tx designs.Tx) error { return tx.Claim(ctx, "k") }
	for isolation, want := range map[string]error{"read committed": nil, "serializable": designs.ErrConflict} {
		t.Run(isolation, func(t *testing.T) {
			s, err := OpenPostgres(ctx, server.Address+"&default_transaction_isolation="+isolation, isolation, "lab", false)
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close() //nolint:errcheck // test clean-up
			if err := s.Seed(ctx, order("o")); err != nil {
				t.Fatal(err)
			}
			var first, second int64
			if err := meet(t, s, s, pay(&first), pay(&second)); !errors.Is(err, want) || first != 1 || second != 0 {
				t.Errorf("two payments of one order: %v, they changed %d and %d rows", err, first, second)
			}
			if err := meet(t, s, s, claim, claim); !errors.Is(err, designs.ErrDuplicate) && !errors.Is(err, designs.ErrConflict) {
				t.Errorf("two claims of one key: %v", err)
			}
		})
	}
}

// A duplicate aborts the transaction in PostgreSQL but not in SQLite, so a design must leave
// the transaction after a duplicate.
func TestTransactionAfterADuplicate(t *testing.T) {
	ctx := t.Context()
	there, err := OpenPostgres(ctx, databasetest.Open(t, scenario.Postgres).Address, "s", "lab", false)
	if err != nil {
		t.Fatal(err)
	}
	defer there.Close() //nolint:errcheck // test clean-up
	for s, goesOn := range map[*Store]bool{open(t, t.TempDir()+"/s.db"): true, there: false} {
		err := s.InTx(ctx, func(tx designs.Tx) error {
			if err := errors.Join(tx.Claim(ctx, "k"), tx.Claim(ctx, "k")); !errors.Is(err, designs.ErrDuplicate) {
				t.Errorf("a second claim: %v", err)
			}
			return tx.Insert(ctx, order("o"), "m")
		})
		if (err == nil) != goesOn {
			t.Errorf("transaction continues: %v, want %v", err, goesOn)
		}
	}
}
