package sources

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestLocate(t *testing.T) {
	rejected := Trace{Ending: history.Rejected}
	copied := Trace{Ending: history.Acked, Detours: []history.Publication{{To: "other", Contains: true}}}
	for name, c := range map[string]struct {
		trace         Trace
		tested, other brokers.Queue
		sink          bool
		want          history.Place
	}{
		"rejected without a dead-letter exchange": {trace: rejected, other: brokers.Queue{Messages: 1}},
		"dead-lettered": {
			trace: rejected, tested: brokers.Queue{Forwards: true}, other: brokers.Queue{Messages: 1},
			want: history.Place{Name: "other"},
		},
		"in a delay queue": {
			trace: copied, other: brokers.Queue{Messages: 1, Forwards: true, TTL: time.Second},
			want: history.Place{Name: "other", Returns: true},
		},
		"a queue that fills up without a fault": {trace: copied, other: brokers.Queue{Messages: 1}, sink: true},
	} {
		t.Run(name, func(t *testing.T) {
			q := &queue{
				broker: &broker{dest: brokers.Destination{Queue: "orders"}},
				latest: map[string]brokers.Queue{"orders": c.tested, "other": c.other},
				sinks:  map[string]bool{"other": c.sink},
			}
			if got, _ := q.Locate(c.trace); got != c.want {
				t.Errorf("the message waits in %+v, want %+v", got, c.want)
			}
		})
	}
}

// streams is a broker whose queues are all streams.
type streams struct{ brokers.Inspector }

func (streams) Survey(_ context.Context, d brokers.Destination) (map[string]brokers.Queue, error) {
	return map[string]brokers.Queue{d.Queue: {Stream: true}}, nil
}

func TestStreamIsRefused(t *testing.T) {
	q := &queue{broker: &broker{dest: brokers.Destination{Queue: "orders"}, inspector: streams{}}}
	if _, err := q.Pending(t.Context()); !errors.As(err, &history.Obstacle{}) {
		t.Errorf("the error is %v", err)
	}
}
