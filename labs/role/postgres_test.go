package role

import (
	"context"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs/role/store"
	"github.com/mqlab/mqlab/scenario"
)

// on returns a stage whose consumers write to PostgreSQL.
func on(t *testing.T, address, run, design string) *stage {
	t.Helper()
	st := newStage(t, "database: postgres\n"+scenarioOf("design: "+design))
	st.opts.Databases[scenario.Postgres], st.opts.Run = address, run
	return seeded(t, st)
}

// Every design behaves the same on PostgreSQL and SQLite.
func TestDesignsOnPostgres(t *testing.T) {
	server := databasetest.Open(t, scenario.Postgres)
	for name := range scenario.Designs() {
		t.Run(name, func(t *testing.T) {
			var left [2][]store.Row
			for i, st := range []*stage{stageOf(t, name), on(t, server.Address, name, name)} {
				st.deliver("order-1001", "again order-1001", "order-1002")
				if code := st.run("consumer"); code != ExitDone {
					t.Fatalf("the consumer exited with %d:\n%s", code, st.errs)
				}
				left[i], _ = st.left()
			}
			if !slices.Equal(left[0], left[1]) || len(left[0]) == 0 {
				t.Errorf("SQLite has %v, PostgreSQL %v", left[0], left[1])
			}
		})
	}
}

// If the server dies during the transaction, the outcome of the commit is unknown. The
// consumer exits and leaves the delivery with the broker.
func TestPostgresThatIsKilled(t *testing.T) {
	server := databasetest.Open(t, scenario.Postgres)
	st := on(t, server.Address, "r1", "transactional-dedupe")
	st.decide = func(a gate.Arrival) gate.Decision {
		if a.Checkpoint == gate.BeforeCommit {
			if err := server.Close(context.Background()); err != nil {
				t.Error(err)
			}
		}
		return gate.Pass
	}
	st.deliver("order-1001")
	lost(t, st, st.run("consumer"))
	if len(st.lines("business_committed")) > 0 || slices.Contains(st.broker.asked(), "ack order-1001") {
		t.Errorf("logged %q, broker requests: %q", st.words(), st.broker.asked())
	}
}

// A missing store is an error and does not count as empty.
func TestPostgresWithoutAStore(t *testing.T) {
	st := on(t, databasetest.Open(t, scenario.Postgres).Address, "r1", "no-dedupe")
	if code := st.run("inspect-db"); code != ExitFailed {
		t.Errorf("inspect-db exited with %d:\n%s", code, st.out)
	}
	st.opts.Databases = nil
	if code := st.run("consumer"); code != ExitFailed {
		t.Errorf("without an address the consumer exited with %d", code)
	}
}
