package role

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

const asyncPool = "async-pool"

// stageOf returns a seeded stage for a design.
func stageOf(t *testing.T, design string) *stage {
	t.Helper()
	return seeded(t, newStage(t, scenarioOf("design: "+design)))
}

// seeded runs setup on the stage.
func seeded(t *testing.T, st *stage) *stage {
	t.Helper()
	if code := st.run("setup"); code != 0 {
		t.Fatalf("setup exited with %d:\n%s", code, st.errs)
	}
	st.arrivals()
	st.out.b.Reset()
	return st
}

// worker reports whether a checkpoint of async-pool is reached in its pool.
func worker(cp gate.Checkpoint) bool {
	return cp == gate.AfterClaim || cp == gate.BeforeCommit || cp == gate.AfterCommit
}

// split divides the reached checkpoints between the first and the second delivery. The workers
// of async-pool interleave with the receive loop, so their checkpoints are separated and
// assigned to the first delivery.
func split(design string, all []gate.Checkpoint) (first, again []gate.Checkpoint) {
	var loop, pool []gate.Checkpoint
	for _, cp := range all {
		if design == asyncPool && worker(cp) {
			pool = append(pool, cp)
		} else {
			loop = append(loop, cp)
		}
	}
	n := len(loop)
	if i := slices.Index(loop[min(1, n):], gate.AfterDelivery); i >= 0 {
		n = i + 1
	}
	return append(loop[:n:n], pool...), loop[n:]
}

// Every design reaches exactly the checkpoints in scenario.Designs, in order, for both a new
// message and a redelivery.
func TestDesignsPassTheirCheckpoints(t *testing.T) {
	for name, d := range scenario.Designs() {
		t.Run(name, func(t *testing.T) {
			st := stageOf(t, name)
			st.deliver("order-1001", "again order-1001")
			if code := st.run("consumer"); code != 0 {
				t.Fatalf("the consumer exited with %d:\n%s", code, st.errs)
			}
			first, again := split(name, st.arrivals())
			want, _ := split(name, d.First)
			if !slices.Equal(first, want) {
				t.Errorf("a first delivery passes %v, the table says %v", first, want)
			}
			if !slices.Equal(again, d.Again) {
				t.Errorf("a second delivery passes %v, the table says %v", again, d.Again)
			}
			rows, _ := st.left()
			if doubled := name == "no-dedupe" || name == "balance-only"; paidRows(rows) != map[bool]int{false: 1, true: 2}[doubled] {
				t.Errorf("two deliveries of one message left %v", rows)
			}
		})
	}
}

// busy reports whether the store has an open transaction.
func busy(ctx context.Context, path string) (bool, error) {
	db, err := sql.Open("sqlite", "file:"+path+"?_txlock=immediate")
	if err != nil {
		return false, err
	}
	defer db.Close() //nolint:errcheck // nothing was written
	tx, err := db.BeginTx(ctx, nil)
	if err == nil {
		return false, tx.Rollback()
	}
	var e *sqlite.Error
	if errors.As(err, &e) && e.Code()&0xff == sqlite3.SQLITE_BUSY {
		return true, nil
	}
	return false, err
}

// Exactly the checkpoints in InTx are inside the transaction: a role waiting there blocks
// other writers.
func TestCheckpointsInsideTheTransaction(t *testing.T) {
	for name, d := range scenario.Designs() {
		t.Run(name, func(t *testing.T) {
			st := stageOf(t, name)
			path := filepath.Join(st.opts.Store, scenario.DefaultStore+".db")
			seen := map[gate.Checkpoint]bool{}
			var mu sync.Mutex
			st.decide = func(a gate.Arrival) gate.Decision {
				b, err := busy(t.Context(), path)
				if err != nil {
					t.Error(err)
				}
				mu.Lock()
				defer mu.Unlock()
				seen[a.Checkpoint] = b
				return gate.Pass
			}
			st.deliver("order-1001")
			if code := st.run("consumer"); code != 0 {
				t.Fatalf("the consumer exited with %d:\n%s", code, st.errs)
			}
			for cp, inside := range seen {
				if name == asyncPool && !worker(cp) {
					continue // the worker's state is unpredictable here
				}
				if inside != slices.Contains(d.InTx, cp) {
					t.Errorf("%s: inside a transaction %v, the table says %v", cp, inside, !inside)
				}
			}
		})
	}
}

// A failure inside the transaction rolls back all writes.
func TestFailureInsideTheTransaction(t *testing.T) {
	for name, d := range scenario.Designs() {
		for _, cp := range d.InTx {
			t.Run(name+"/"+string(cp), func(t *testing.T) {
				st := stageOf(t, name)
				st.decide = func(a gate.Arrival) gate.Decision {
					if a.Checkpoint == cp {
						return gate.Fail
					}
					return gate.Pass
				}
				// The loop ends before the message comes a second time.
				st.opts.Received = 1
				st.deliver("order-1001")
				if code := st.run("consumer"); code != ExitDone {
					t.Errorf("the consumer exited with %d:\n%s", code, st.errs)
				}
				rows, markers := st.left()
				// Two designs have already committed a marker. Only two-phase-claim marks the work as unfinished.
				kept := map[string]int{"split-transaction": 1, "two-phase-claim": 1}[name]
				if paidRows(rows) != 0 || len(markers) != kept {
					t.Errorf("remaining rows: %v, markers: %v", rows, markers)
				}
				ackedBefore := name == "ack-first" || name == asyncPool
				asked := st.broker.asked()
				if nacked := slices.Contains(asked, "nack order-1001 requeue=true"); nacked == ackedBefore {
					t.Errorf("broker requests: %q", asked)
				}
				if acked := slices.Contains(asked, "ack order-1001"); acked != ackedBefore {
					t.Errorf("broker requests: %q", asked)
				}
			})
		}
	}
}

// Every producer design reaches exactly the checkpoints in scenario.Producers, in order, and
// creates a store only if the table says so.
func TestProducersPassTheirCheckpoints(t *testing.T) {
	for name, d := range scenario.Producers() {
		t.Run(name, func(t *testing.T) {
			text := strings.Replace(scenarioOf(""), "messages: [order-1001, order-1002, order-1003, poison-message]", "messages: [order-1001]\nproducer: {design: "+name+"}", 1)
			if name == scenario.OutboxProducer {
				text += "  - {name: relay}\n"
			}
			st := newStage(t, text)
			if code := st.run("producer"); code != 0 {
				t.Fatalf("the producer exited with %d:\n%s", code, st.errs)
			}
			if came := st.arrivals(); !slices.Equal(came, d.First) {
				t.Errorf("passed checkpoints %v, want %v", came, d.First)
			}
			if _, err := os.Stat(filepath.Join(st.opts.Store, scenario.DefaultService+".db")); (err == nil) != d.Stores {
				t.Errorf("store exists: %v, want %v", err == nil, d.Stores)
			}
		})
	}
}
