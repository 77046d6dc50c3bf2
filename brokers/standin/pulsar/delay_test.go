package pulsar

import (
	"slices"
	"testing"
	"time"

	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

func TestDelayedMessage(t *testing.T) {
	for _, k := range []kind{shared, keyShared, exclusive} {
		r := enter(t)
		r.call(wire.Producer, producerBody(1, 1), wire.ProducerSuccess)
		inAnHour := meta().Number(19, 1+uint64(time.Hour.Milliseconds())) // on a clock that is far behind
		r.send(wire.Send, wire.Body(nil).Number(1, 1).Number(2, 0), message(inAnHour))
		r.next()
		r.fill(1)
		r.subscribe(1, k, 10)
		got, next := r.messages(1), r.s.b.nextDue()
		r.s.b.clock.Advance(next.In)
		got = append(got, r.messages(1)...)
		want, delay := []string{"1:1/0", "1:0/0"}, time.Hour
		if k.single() {
			want, delay = []string{"1:0/0", "1:1/0"}, 0
		}
		if !slices.Equal(got, want) || next.In.Round(time.Minute) != delay {
			t.Errorf("%v: got %v, and next was %v", k, got, next)
		}
	}
}
