package role

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// A failed handler is retried, unless the marker of the first attempt remains.
func TestMarkerAfterAnError(t *testing.T) {
	for way, want := range map[string]int{"keep": 0, "delete": 1} {
		t.Run(way, func(t *testing.T) {
			st := stageOf(t, "setnx, on-error: "+way)
			failed := false
			st.decide = func(a gate.Arrival) gate.Decision {
				if a.Checkpoint == gate.BeforeCommit && !failed {
					failed = true
					return gate.Fail
				}
				return gate.Pass
			}
			st.deliver("order-1001")
			if code := st.run("consumer"); code != ExitDone {
				t.Fatalf("the consumer exited with %d:\n%s", code, st.errs)
			}
			rows, _ := st.left()
			if paidRows(rows) != want || len(st.redis.Keys()) != 1 {
				t.Errorf("remaining rows: %v, markers: %q", rows, st.redis.Keys())
			}
		})
	}
}

// An expired marker no longer prevents a duplicate.
func TestMarkerThatExpires(t *testing.T) {
	st := stageOf(t, "setnx, ttl: 1m")
	st.decide = func(a gate.Arrival) gate.Decision {
		if a.Checkpoint == gate.BeforeCommit {
			st.redis.FastForward(2 * time.Minute)
		}
		return gate.Pass
	}
	st.deliver("order-1001", "again order-1001")
	if code := st.run("consumer"); code != ExitDone {
		t.Fatalf("the consumer exited with %d:\n%s", code, st.errs)
	}
	if rows, _ := st.left(); paidRows(rows) != 2 {
		t.Errorf("remaining rows: %v, want two of one order", rows)
	}
}

// lost checks that a role exited because a database was unreachable.
func lost(t *testing.T, st *stage, code int) {
	t.Helper()
	failed := st.lines("failed")
	if code != ExitFailed || len(failed) != 1 || failed[0].Get("errorType") != "database_lost" {
		t.Errorf("the consumer exited with %d:\n%s", code, st.out)
	}
}

func TestRedisThatIsMissing(t *testing.T) {
	st := stageOf(t, "setnx")
	st.redis.Close()
	st.deliver("order-1001")
	lost(t, st, st.run("consumer"))
	if len(st.lines("received")) > 0 {
		t.Error("the consumer received a delivery without Redis")
	}
	st.opts.Databases = nil
	if code := st.run("consumer"); code != ExitFailed || !strings.Contains(st.errs.String(), scenario.EnvDatabase(scenario.Redis)) {
		t.Errorf("without an address the consumer exited with %d:\n%s", code, st.errs)
	}
}

// Redis dies between the marker and the work. The current delivery completes. The next
// delivery ends the consumer and returns to the broker instead of being skipped.
func TestRedisThatIsKilled(t *testing.T) {
	st := stageOf(t, "setnx")
	st.decide = func(a gate.Arrival) gate.Decision {
		if a.Checkpoint == gate.AfterClaim {
			st.redis.Close()
		}
		return gate.Pass
	}
	st.deliver("order-1001", "order-1002")
	lost(t, st, st.run("consumer"))
	if rows, _ := st.left(); paidRows(rows) != 1 {
		t.Errorf("remaining rows: %v, want only order-1001", rows)
	}
	if asked := st.broker.asked(); !slices.Contains(asked, "ack order-1001") || slices.Contains(asked, "ack order-1002") {
		t.Errorf("broker requests: %q", asked)
	}
}

// When Redis is out of memory and rejects markers, no delivery may be handled.
func TestRedisThatIsFull(t *testing.T) {
	server := databasetest.Open(t, scenario.Redis)
	if server.Origin != "native" {
		t.Skip("requires a real Redis with a memory limit")
	}
	o, err := redis.ParseURL(server.Address)
	if err != nil {
		t.Fatal(err)
	}
	c := redis.NewClient(o)
	defer c.Close() //nolint:errcheck // test clean-up
	if err := c.ConfigSet(t.Context(), "maxmemory", "1").Err(); err != nil {
		t.Fatal(err)
	}
	st := stageOf(t, "setnx")
	st.opts.Databases[scenario.Redis] = server.Address
	st.deliver("order-1001")
	lost(t, st, st.run("consumer"))
	if rows, _ := st.left(); paidRows(rows) > 0 || slices.Contains(st.broker.asked(), "ack order-1001") {
		t.Errorf("remaining rows: %v, broker requests: %q", rows, st.broker.asked())
	}
}
