package amqp

import (
	"math/rand/v2"
	"slices"
	"testing"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// TestReadyList compares readyList with a sorted slice under random pushes, pops and requeues.
func TestReadyList(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 2))
	var r readyList
	var model []uint64
	var out []*message
	seq := uint64(0)
	for range 20_000 {
		switch n := rnd.IntN(10); {
		case n < 5:
			seq++
			r.push(&message{seq: seq, Command: &wire.Command{Body: []byte{1}}})
			model = append(model, seq)
		case n < 8 && len(model) > 0:
			m := r.pop()
			if m.seq != model[0] {
				t.Fatalf("popped %d, want %d", m.seq, model[0])
			}
			model = model[1:]
			out = append(out, m)
		case len(out) > 0:
			k := 1 + rnd.IntN(min(len(out), 4))
			rnd.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
			back := slices.Clone(out[:k])
			out = out[k:]
			r.putBack(back...)
			for _, m := range back {
				model = append(model, m.seq)
			}
			slices.Sort(model)
		}
		if r.len() != len(model) || r.bytes != int64(len(model)) {
			t.Fatalf("%d messages of %d octets, want %d", r.len(), r.bytes, len(model))
		}
	}
}

// TestLedger compares ledger with a map, using non-consecutive tags.
func TestLedger(t *testing.T) {
	rnd := rand.New(rand.NewPCG(3, 4))
	var l ledger
	model := map[uint64]bool{}
	tag := uint64(0)
	for range 20_000 {
		pick := tag - min(tag, rnd.Uint64N(50))
		switch n := rnd.IntN(10); {
		case n < 6:
			tag += 1 + rnd.Uint64N(2)
			l = append(l, delivery{tag: tag})
			model[tag] = true
		case n < 9:
			if ds := l.take(pick); len(ds) == 1 != model[pick] || len(ds) == 1 && ds[0].tag != pick {
				t.Fatalf("take %d: %v", pick, ds)
			}
			delete(model, pick)
		default:
			for _, d := range l.through(pick) {
				if !model[d.tag] || d.tag > pick {
					t.Fatalf("through %d gave %d", pick, d.tag)
				}
				delete(model, d.tag)
			}
		}
		if len(l) != len(model) {
			t.Fatalf("%d live, want %d", len(l), len(model))
		}
	}
	if all := l.through(tag); len(all) != len(model) || !slices.IsSortedFunc(all, func(a, b delivery) int { return int(a.tag) - int(b.tag) }) {
		t.Errorf("%d left, want %d", len(all), len(model))
	}
}

// The cost of an ack or nack must not grow with the queue's depth.
func TestDeepQueue(t *testing.T) {
	var r readyList
	for i := range 200_000 {
		r.push(&message{seq: uint64(i), Command: &wire.Command{}})
	}
	for range 200_000 { // quadratic if each nack shifted the queue
		r.putBack(r.pop())
	}
	if r.len() != 200_000 || r.first().seq != 0 {
		t.Error(r.len(), r.first().seq)
	}
}
