package consumertest

import (
	"slices"
	"testing"

	"github.com/mqlab/mqlab/gate/moment"
)

func TestAmidIgnoresWorkThatOnlyTheFirstMessageCauses(t *testing.T) {
	one := line{{Verb: "write", Target: "ledger"}, {Verb: moment.Ack}}
	unpacking := slices.Repeat(line{{Verb: "write", Target: "library.so"}}, 30)
	h := habits{one: one, many: slices.Concat(unpacking, slices.Repeat(one, several))}
	if got := h.amid().String(); got != "kill before write (no. 3)" {
		t.Error(got)
	}
}
