package role

import (
	"testing"

	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/labs/role/store"
	"github.com/mqlab/mqlab/scenario"
)

// The relay drains a large outbox.
func TestOutboxThatIsLong(t *testing.T) {
	short.Skip(t)
	const letters = 2000
	st := newStage(t, "producer: {design: outbox}\n"+scenarioOf("")+"  - {name: relay}\n")
	s, err := (&role{o: st.opts, lab: st.lab}).openStore(t.Context(), scenario.DefaultService, false)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // read-only
	if err := s.InTx(t.Context(), func(tx designs.Tx) error {
		for range letters {
			if err := store.Enqueue(t.Context(), tx, "order-1001"); err != nil {
				return err
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	st.stops = nil // avoid 8,000 round trips to the gate
	if code := st.run("relay"); code != ExitDone {
		t.Fatalf("the relay exited with %d:\n%s", code, st.errs)
	}
	left, err := s.Letters(t.Context())
	if err != nil || len(left) > 0 || len(st.broker.queue) != letters {
		t.Errorf("sent %d messages, %d remain: %v", len(st.broker.queue), len(left), err)
	}
}
