package probe

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/labs"
)

func TestProbePostgres(t *testing.T) {
	at := databasetest.Open(t, labs.Postgres).Address
	ask := at + ": SELECT order_id, paid FROM orders ORDER BY order_id"
	if _, err := Read(t.Context(), ask, ""); !errors.Is(err, ErrNothingYet) {
		t.Errorf("missing table: %v", err)
	}
	for _, what := range []string{"CREATE TABLE orders (order_id text, paid boolean)", "INSERT INTO orders VALUES ('order-7', true), ('order-8', false)"} {
		if err := Write(t.Context(), at+": "+what); err != nil {
			t.Fatal(err)
		}
	}
	rows, err := Read(t.Context(), strings.Replace(ask, ", paid", "", 1), "")
	if want := []string{"order-7", "order-8"}; err != nil || !slices.Equal(rows, want) {
		t.Errorf("found %q, %v; want %q", rows, err, want)
	}
	rows, err = Read(t.Context(), at+": SELECT 'ann', sum(100) / 100.0 AS times FROM orders", "")
	if want := []string{"ann", "ann"}; err != nil || !slices.Equal(rows, want) {
		t.Errorf("probe with a times column: got %q, %v; want %q", rows, err, want)
	}
	if _, err := Read(t.Context(), at+": SELECT 'ann', 'often' AS times", ""); err == nil || !strings.Contains(err.Error(), "not a valid value for times") {
		t.Errorf("non-numeric times column: %v", err)
	}
	if _, err := Read(t.Context(), at+": DELETE FROM orders RETURNING order_id", ""); err == nil || !strings.Contains(err.Error(), "read-only") {
		t.Errorf("a probe that deletes: %v", err)
	}
	if _, err := Read(t.Context(), at+": SELECT nonsense FROM orders", ""); err == nil || errors.Is(err, ErrNothingYet) {
		t.Errorf("invalid query: %v", err)
	}
}
