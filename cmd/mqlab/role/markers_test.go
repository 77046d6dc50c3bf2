package role

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
)

// A handler that fails once is tried again, unless the marker of the first try is still
// there.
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
				t.Fatalf("the consumer ended with %d:\n%s", code, st.errs)
			}
			rows, _ := st.left()
			if paidRows(rows) != want || len(st.redis.Keys()) != 1 {
				t.Errorf("left are the rows %v and the markers %q", rows, st.redis.Keys())
			}
		})
	}
}

// A marker protects as long as it lives.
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
		t.Fatalf("the consumer ended with %d:\n%s", code, st.errs)
	}
	if rows, _ := st.left(); paidRows(rows) != 2 {
		t.Errorf("left are the rows %v, want two of one order", rows)
	}
}

// lost checks that a role has ended because a database does not answer.
func lost(t *testing.T, st *stage, code int) {
	t.Helper()
	failed := st.lines("failed")
	if code != ExitFailed || len(failed) != 1 || failed[0].Get("errorType") != "database_lost" {
		t.Errorf("the consumer ended with %d:\n%s", code, st.out)
	}
}

func TestRedisThatIsMissing(t *testing.T) {
	st := stageOf(t, "setnx")
	st.redis.Close()
	st.deliver("order-1001")
	lost(t, st, st.run("consumer"))
	if len(st.lines("received")) > 0 {
		t.Error("it took a delivery that it cannot handle")
	}
	st.opts.Databases = nil
	if code := st.run("consumer"); code != ExitFailed || !strings.Contains(st.errs.String(), labs.EnvDatabase(labs.Redis)) {
		t.Errorf("without an address it ended with %d:\n%s", code, st.errs)
	}
}

// Redis dies between the marker and the work. What is in hand needs it no more; the next
// delivery ends the consumer, and goes back to the broker instead of being skipped.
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
		t.Errorf("left are the rows %v, want that of order-1001", rows)
	}
	if asked := st.broker.asked(); !slices.Contains(asked, "ack order-1001") || slices.Contains(asked, "ack order-1002") {
		t.Errorf("asked the broker %q", asked)
	}
}

// A Redis without memory left takes no marker, and so no delivery may be handled.
func TestRedisThatIsFull(t *testing.T) {
	server := databasetest.Open(t, labs.Redis)
	if server.Origin != "native" {
		t.Skip("only a real Redis has a memory to fill")
	}
	o, err := redis.ParseURL(server.Address)
	if err != nil {
		t.Fatal(err)
	}
	c := redis.NewClient(o)
	defer c.Close() //nolint:errcheck // it was only told
	if err := c.ConfigSet(t.Context(), "maxmemory", "1").Err(); err != nil {
		t.Fatal(err)
	}
	st := stageOf(t, "setnx")
	st.opts.Databases[labs.Redis] = server.Address
	st.deliver("order-1001")
	lost(t, st, st.run("consumer"))
	if rows, _ := st.left(); paidRows(rows) > 0 || slices.Contains(st.broker.asked(), "ack order-1001") {
		t.Errorf("left are the rows %v, asked the broker %q", rows, st.broker.asked())
	}
}
