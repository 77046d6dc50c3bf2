package brokers_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/mqlab/mqlab/brokers"
)

// shelf is an inspector with a fixed message count per destination.
type shelf map[string]int64

func (s shelf) State(_ context.Context, d brokers.Destination) (brokers.State, error) {
	n, ok := s[d.Name()+" of "+d.Readers()]
	if !ok {
		return brokers.State{}, fmt.Errorf("%s of %s: %w", d.Name(), d.Readers(), brokers.ErrNotFound)
	}
	return brokers.State{Left: n, Idle: true, Took: 1, Figures: map[string]*int64{"depth": &n}}, nil
}

func (shelf) Close() error { return nil }

// Left includes pending retries but not dead letters.
func TestLook(t *testing.T) {
	d := brokers.Destination{Topic: "orders", Retry: &brokers.Place{}, DLQ: &brokers.Place{Topic: "graves"}}
	s := shelf{"orders of orders-group": 1, "orders-retry of orders-group": 2, "graves of orders-group-redrive": 4}
	st, err := brokers.Look(t.Context(), s, d)
	if err != nil {
		t.Fatal(err)
	}
	if st.Left != 3 || *st.Figures["depth"] != 1 || *st.Figures["retry"] != 2 || *st.Figures["dead"] != 4 || st.Took != 4 {
		t.Errorf("got %+v, retry %d, dead %d", st, *st.Figures["retry"], *st.Figures["dead"])
	}
	for name := range s { // a missing part must not count as empty
		less := shelf{}
		for other, n := range s {
			if other != name {
				less[other] = n
			}
		}
		if st, err := brokers.Look(t.Context(), less, d); err == nil {
			t.Errorf("without %s: %+v", name, st)
		}
	}
}

// returning is a shelf that moves a message out of the retry topic right after each inspection.
type returning struct{ shelf }

func (r returning) State(ctx context.Context, d brokers.Destination) (brokers.State, error) {
	st, err := r.shelf.State(ctx, d)
	if waiting := "orders-retry of orders-group"; d.Name() == "orders-retry" && r.shelf[waiting] > 0 {
		r.shelf[waiting]--
		r.shelf["orders of orders-group"]++
	}
	return st, err
}

// A message that leaves the retry topic during Look is counted once.
func TestLookMeanwhile(t *testing.T) {
	d := brokers.Destination{Topic: "orders", Retry: &brokers.Place{}}
	st, err := brokers.Look(t.Context(), returning{shelf{"orders of orders-group": 0, "orders-retry of orders-group": 2}}, d)
	if err != nil || st.Left != 2 || *st.Figures["retry"] != 0 {
		t.Errorf("%+v: %v", st, err)
	}
}

// ForAttempt sets the attempt on a copy and leaves the original unchanged.
func TestForAttempt(t *testing.T) {
	m := brokers.Message{ID: "m", Headers: map[string]string{"event-id": "e"}}
	third := m.ForAttempt(3)
	if m.Attempt() != 1 || third.Attempt() != 3 || third.Headers["event-id"] != "e" || len(m.Headers) != 1 {
		t.Errorf("%+v became %+v", m, third)
	}
	if again := third.ForAttempt(1); again.Attempt() != 1 || len(again.Headers) != 1 {
		t.Errorf("after a reset to attempt 1: %+v", again)
	}
	if bare := (brokers.Message{}).ForAttempt(2); bare.Attempt() != 2 {
		t.Errorf("without headers: %+v", bare)
	}
}
