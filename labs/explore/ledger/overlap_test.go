package ledger

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
)

func TestBacklogDoesNotSlowAStart(t *testing.T) {
	o, write := overlap{slowdown: time.Second}, moment.Moment{Verb: "write", Target: "library.so"}
	if o.slows(write, &Instance{}) || !o.slows(write, &Instance{Subscriptions: 1}) {
		t.Error("only the writes of an instance that has subscribed may be delayed")
	}
}
