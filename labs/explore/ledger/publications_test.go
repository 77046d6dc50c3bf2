package ledger

import (
	"testing"

	"github.com/mqlab/mqlab/gate/wire"
)

func TestDeadLetterOfASagaStepHoldsItsMessage(t *testing.T) {
	m := &Message{trial: new(Trial), read: map[string]bool{}}
	for _, step := range []string{"charge", "ship"} {
		m.publish(wire.Publication{To: step, Body: []byte(step)})
		m.deliver(&wire.Delivery{From: step, Body: []byte(step)}, step == "charge")
		for to, want := range map[string]bool{step: false, step + ".dlq": true} {
			if got := m.publication(wire.Publication{To: to, Body: []byte(step)}).Contains; got != want {
				t.Errorf("a copy for %s: Contains is %t", to, got)
			}
		}
	}
}
