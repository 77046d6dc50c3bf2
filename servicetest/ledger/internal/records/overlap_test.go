package records

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
)

func TestBacklogDoesNotSlowAStart(t *testing.T) {
	r, write := &Records{Current: new(Trial)}, moment.Moment{Verb: "write", Target: "library.so"}
	r.Slow(time.Second)
	starting, subscribed := Recorder{r, &Instance{}}, Recorder{r, &Instance{Subscriptions: 1}}
	if starting.Slowdown(write) > 0 || subscribed.Slowdown(write) == 0 {
		t.Error("only the writes of an instance that has subscribed may be delayed")
	}
}
