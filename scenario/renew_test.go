package scenario

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/internal/message"
)

func TestASampleOfAKindKeepsItsKind(t *testing.T) {
	t.Parallel()
	published := func(text string) (all []message.Sample) {
		for m := range strings.FieldsSeq(text) {
			to, body, _ := strings.Cut(m, ":")
			all = append(all, message.Sample{To: to, Body: body})
		}
		return Number(all)
	}
	refund := published("a:paid-1 b:sent-1 a:refunded-1")[2:]
	for again, want := range map[string]string{
		"a:paid-2 b:sent-2 a:refunded-2": "refunded-2",
		"b:sent-2 a:paid-2 a:refunded-2": "refunded-2",
		"a:refunded-2 a:paid-2":          "refunded-2",
		"a:paid-by-bob a:refunded-bob":   "refunded-bob",
	} {
		if got, complete := Renew(refund, published(again)); !complete || got[0].Body != want {
			t.Errorf("%s: got %+v, want %s", again, got, want)
		}
	}
	if Suffices(refund, published("a:paid-2 b:sent-2")) {
		t.Error("the producer may end before the refund")
	}
}
