package traffic

import (
	"testing"

	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs/history"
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
