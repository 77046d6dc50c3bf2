package pulsar

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

func TestShortTopicNames(t *testing.T) {
	r := enter(t)
	for id, name := range []string{"t", "public/default/t"} {
		r.call(wire.Subscribe, subscribeBody(uint64(id), 1, shared).Text(1, name), wire.Success)
	}
	for _, name := range []string{"other/default/t", "persistent://t", "non-persistent://public/default/t"} {
		r.send(wire.Subscribe, subscribeBody(9, 1, shared).Text(1, name), nil)
		r.refused(name, 1, codeInvalidName)
	}
}

// receiveBatch returns a client whose consumer 1 holds a batch of three messages.
func receiveBatch(t *testing.T, k kind) *raw {
	t.Helper()
	r := enter(t)
	r.call(wire.Producer, producerBody(1, 1), wire.ProducerSuccess)
	r.send(wire.Send, wire.Body(nil).Number(1, 1).Number(2, 0), message(meta().Number(11, 3)))
	r.next()
	r.call(wire.Subscribe, subscribeBody(1, 2, k), wire.Success)
	r.call(wire.Flow, wire.Body(nil).Number(1, 1).Number(2, 6), wire.Message)
	return r
}

// The six permits last for three deliveries only if acknowledged messages cost no permit.
func TestBatchIndexAck(t *testing.T) {
	for k, ackType := range map[kind]uint64{shared: 0, exclusive: 1} {
		r := receiveBatch(t, k)
		ack := func(set uint64) {
			id := wire.Body(nil).Number(1, 1).Number(2, 0).Number(5, set)
			r.call(wire.Ack, wire.Body(nil).Number(1, 1).Number(2, ackType).Blob(3, id).Number(8, 5), wire.AckResponse)
		}
		for _, step := range []struct{ ack, left uint64 }{{0b110, 0b110}, {0b101, 0b100}} {
			ack(step.ack)
			if got := r.call(wire.Redeliver, wire.Body(nil).Number(1, 1), wire.Message).Numbers[4]; !slices.Equal(got, []uint64{step.left}) {
				t.Fatalf("%v: redelivered with ack set %b, want %b", k, got, step.left)
			}
		}
		ack(0b011)
		if _, stats := r.ask(http.MethodGet, "persistent/public/default/t/stats"); !strings.Contains(stats, `"msgBacklog":0`) {
			t.Errorf("%v: stats after the last ack: %s", k, stats)
		}
	}
}

func TestRedeliveryCarriesEpoch(t *testing.T) {
	r := receiveBatch(t, exclusive)
	if got := r.call(wire.Redeliver, wire.Body(nil).Number(1, 1).Number(3, 4), wire.Message).Number(5, none); got != 4 {
		t.Errorf("epoch %d, want 4", got)
	}
}
