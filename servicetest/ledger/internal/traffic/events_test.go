package traffic

import (
	"testing"

	"github.com/mqlab/mqlab/observe/wire"
)

func TestRefusedEventIsToldFromOneWithTheSameBody(t *testing.T) {
	for refused, kept := range map[string]string{"buyer": "seller", "seller": "buyer", "changed": "seller"} {
		var all Events
		all.Add(wire.Publication{To: "notices", Labels: "buyer"})
		all.Add(wire.Publication{To: "notices", Labels: "seller"})
		all.Remove(wire.Publication{To: "notices", Labels: refused})
		if len(all) != 1 || all[0].labels != kept {
			t.Errorf("without %s, the events are %v; want that of the %s", refused, all, kept)
		}
	}
}
