package inplace

import (
	"testing"

	"github.com/mqlab/mqlab/labs/history"
)

func TestOnlyAnUndeliveredCommandOfASagaIsLeftOut(t *testing.T) {
	saga := &history.Message{Looped: []string{"payments"}}
	for _, c := range []struct {
		to         string
		read, want bool
	}{{"payments", false, true}, {"payments", true, false}, {"receipts", false, false}} {
		p := history.Publication{To: c.to, Names: history.NamesOf(c.to, false), Read: c.read}
		if got := repeatsOwnCommand(saga, p); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
