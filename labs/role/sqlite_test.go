package role

import (
	"slices"
	"testing"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/scenario"
)

// If another connection holds the lock beyond the busy timeout, the consumer requeues the
// message and handles the redelivery.
func TestFileThatIsLocked(t *testing.T) {
	short.Skip(t)
	st := newStage(t, scenarioOf("design: transactional-dedupe"))
	other, err := (&role{o: st.opts, lab: st.lab}).openStore(t.Context(), scenario.DefaultStore, false)
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close() //nolint:errcheck // opened only to hold the lock
	locked, free, over := make(chan struct{}), make(chan struct{}), make(chan error, 1)
	go func() { // ends when the lock is free
		over <- other.InTx(t.Context(), func(designs.Tx) error {
			close(locked)
			<-free
			return nil
		})
	}()
	<-locked
	deliveries := 0
	st.decide = func(a gate.Arrival) gate.Decision {
		if a.Checkpoint == gate.AfterDelivery {
			if deliveries++; deliveries == 2 {
				close(free)
				if err := <-over; err != nil {
					t.Error(err)
				}
			}
		}
		return gate.Pass
	}
	st.deliver("order-1001")
	if code := st.run("consumer"); code != ExitDone {
		t.Fatalf("the consumer exited with %d:\n%s", code, st.errs)
	}
	failed := st.lines("business_failed")
	if len(failed) != 1 || failed[0].Get("errorType") != "conflict" || failed[0].Get("requeued") != "true" {
		t.Errorf("logged %q", st.out)
	}
	if rows, _ := st.left(); paidRows(rows) != 1 || !slices.Contains(st.broker.asked(), "ack order-1001") {
		t.Errorf("remaining rows: %v, broker requests: %q", rows, st.broker.asked())
	}
}
