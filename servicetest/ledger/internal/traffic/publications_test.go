package traffic

import (
	"testing"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestDeadLetterOfASagaStepHoldsItsMessage(t *testing.T) {
	m := Of(new(history.Message))
	for _, step := range []string{"charge", "ship"} {
		m.Publish(wire.Publication{To: step, Body: []byte(step)})
		m.Deliver(&wire.Delivery{From: step, Body: []byte(step)}, Circumstances{Tested: step == "charge"})
		for to, want := range map[string]bool{step: false, step + ".dlq": true} {
			if got := m.publication(wire.Publication{To: to, Body: []byte(step)}).Contains; got != want {
				t.Errorf("a copy for %s: Contains is %t", to, got)
			}
		}
	}
}

func TestStepOfASagaMayFirstArriveAsARedelivery(t *testing.T) {
	m, tested := Of(new(history.Message)), Circumstances{Tested: true}
	m.Deliver(&wire.Delivery{From: "payments", Body: []byte("charge")}, tested)
	m.Publish(wire.Publication{To: "payments", Body: []byte("refund")})
	refund := &wire.Delivery{From: "payments", Body: []byte("refund"), Redelivered: "true"}
	for _, want := range []bool{false, true} {
		if repeated := m.Deliver(refund, tested); repeated != want || m.Owed != 2 || len(m.Published) > 0 {
			t.Errorf("repeated is %t, with %d acks owed and the events %v; want %t, 2 and none", repeated, m.Owed, m.Published, want)
		}
	}
}

func TestRepeatedEventIsComparedWithItsOwnKind(t *testing.T) {
	for last, want := range map[string]bool{"charged 1": false, "charged 3": true, "refunded 3": false} {
		m := Of(new(history.Message))
		for _, body := range []string{"charged 1", "shipped 2", last} {
			m.Publish(wire.Publication{To: "orders", Body: []byte(body)})
			m.Deliver(&wire.Delivery{From: "orders", Body: []byte(body)}, Circumstances{})
		}
		if got := m.Published[2].Altered; got != want {
			t.Errorf("%s: Altered is %t", last, got)
		}
	}
}
