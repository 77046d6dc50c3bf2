package experiment

import (
	"fmt"
	"testing"
	"time"

	"github.com/mqlab/mqlab/labs/explore/internal/isolated"
	"github.com/mqlab/mqlab/labs/history"
)

func TestWorldsFitTheMachine(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		machine
		startup time.Duration
		want    int
	}{
		{machine{2, 24 << 30}, time.Second / 2, 4},
		{machine{2, 24 << 30}, 8 * time.Second, 2},
		{machine{8, 3 << 30}, time.Second / 2, 3},
		{machine{8, 1 << 20}, time.Second / 2, 1},
	} {
		if got := c.carries(c.startup); got != c.want {
			t.Errorf("%+v carries %d", c, got)
		}
	}
}

func TestOnlyAFailedRequestMayLeaveNothing(t *testing.T) {
	t.Parallel()
	got := &isolated.Result{
		History: &history.History{Messages: []history.Message{
			{Number: "1"}, {Number: "2", Optional: true}, {Number: "3", Place: history.Place{Name: "dead"}}, {Number: "4", Ending: history.Rejected},
		}},
		Sent: []isolated.Sent{{}, {Void: true}, {}, {}},
	}
	if text := fmt.Sprint(expectations(got)); text != "[{[2] [3]} {[] [3]}]" {
		t.Errorf("the expectations are %s", text)
	}
}
