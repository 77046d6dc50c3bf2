package tap

import (
	"bytes"
	"cmp"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/brokers/wire/pulsar"
	"github.com/mqlab/mqlab/observe/wire"
)

// Protocol returns Pulsar's protocol for one program.
func Protocol() wire.Protocol {
	p := &program{held: map[subscription][]held{}, transactions: map[transaction]effect{}}
	return wire.Protocol{Port: 6650, Secure: 6651, Greets: greets, Schemes: []string{"pulsar", "pulsar+ssl"}, Names: []string{"PULSAR"}, WebLookup: true,
		Tap: func(w wire.Watcher, broker *url.URL, way wire.Through) wire.Tap {
			return &tap{program: p, watch: w, broker: broker, way: way, asked: map[uint64]wire.Subscription{}, consumers: map[uint64]subscription{}, producers: map[uint64]string{}}
		}}
}

func greets(first []byte) bool {
	f, err := pulsar.Read(bytes.NewReader(first))
	return err == nil && f.Kind == pulsar.Connect
}

// program holds the state that all connections of a program share. After a reconnect, a client
// acknowledges messages that came on its earlier connection.
type program struct {
	mu           sync.Mutex              // never held while the watcher is called
	held         map[subscription][]held // in the order of their first delivery
	transactions map[transaction]effect  // that are open
}

type subscription struct{ topic, name string }

// transaction holds the two halves of a transaction's ID.
type transaction [2]uint64

// held is a delivery without an ack. At.Offset is the message's index in its entry.
type held struct {
	ledger, entry uint64
	*wire.Delivery
}

// effect is the lasting result of a command or of a transaction.
type effect struct {
	acked []*wire.Delivery
	sent  []wire.Publication
	ends  *transaction

	staged []wire.Publication // that the command adds to the transaction in
	in     transaction
}

// tellTransactions tells a watcher what a command adds to a transaction, and which transaction it ends.
func (e effect) tellTransactions(w wire.Watcher) {
	if e.staged != nil {
		wire.Staged(w, e.in, e.staged)
	}
	if e.ends != nil {
		wire.Concluded(w, *e.ends)
	}
}

// plain returns a topic's name without its namespace and partition.
func plain(topic string) string {
	name, _, _ := strings.Cut(path.Base(topic), "-partition-")
	return name
}

// pending reports whether an ack set has the bit of a message. A set bit means "not acknowledged".
func pending(ackSet []uint64, index int64) bool {
	return int(index/64) < len(ackSet) && ackSet[index/64]&(1<<(index%64)) != 0
}

// hold returns the deliveries of a MESSAGE command. The caller holds the lock.
func (p *program) hold(s subscription, f pulsar.Frame) (ds []*wire.Delivery) {
	id, err := pulsar.Decode(f.Blob(2))
	if err != nil {
		return nil
	}
	ledger, entry, ackSet := id.Number(1, 0), id.Number(2, 0), f.Numbers[4]
	in := wire.Partition{Topic: plain(s.topic), Name: fmt.Sprint(s.name, " ", ledger, entry)}
	p.held[s] = slices.DeleteFunc(p.held[s], func(h held) bool { return h.At.Partition == in })
	for i, m := range pulsar.Unpack(f.Payload) {
		if ackSet != nil && !pending(ackSet, int64(i)) { // the client skips this part of the batch
			continue
		}
		d := &wire.Delivery{Body: m.Body, Labels: m.Labels, From: in.Topic, At: wire.Position{Partition: in, Offset: int64(i)}}
		if f.Number(3, 0) > 0 {
			d.Redelivered = "true" // never "false", because the broker does not count a crash
		}
		ds, p.held[s] = append(ds, d), append(p.held[s], held{ledger, entry, d})
	}
	return ds
}

// covered returns the held deliveries that message IDs name. The caller holds the lock.
func (p *program) covered(s subscription, rawIDs [][]byte, cumulative bool) (ds []*wire.Delivery) {
	var ids []pulsar.Fields
	for _, raw := range rawIDs {
		if id, err := pulsar.Decode(raw); err == nil {
			ids = append(ids, id)
		}
	}
	for _, h := range p.held[s] {
		if slices.ContainsFunc(ids, func(id pulsar.Fields) bool { return h.coveredBy(id, cumulative) }) {
			ds = append(ds, h.Delivery)
		}
	}
	return ds
}

func (h held) coveredBy(id pulsar.Fields, cumulative bool) bool {
	// The numbers are signed: entry -1 lies before the first entry of a ledger.
	order := cmp.Or(cmp.Compare(int64(h.ledger), int64(id.Number(1, 0))), cmp.Compare(int64(h.entry), int64(id.Number(2, 0))))
	return cumulative && order < 0 || order == 0 && !pending(id.Numbers[5], h.At.Offset)
}

// unlessInTransaction returns e, or keeps e for the transaction whose ID begins in a field of
// the command. The caller holds the lock.
func (p *program) unlessInTransaction(e effect, f pulsar.Frame, field int) effect {
	if !f.Has(field) {
		return e
	}
	id := transaction{f.Number(field, 0), f.Number(field+1, 0)}
	open := p.transactions[id]
	p.transactions[id] = effect{acked: append(open.acked, e.acked...), sent: append(open.sent, e.sent...)}
	return effect{staged: e.sent, in: id}
}

// apply notes that a command has gone to the broker. Until then the program may repeat the command.
func (p *program) apply(e effect) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for s := range p.held {
		p.held[s] = slices.DeleteFunc(p.held[s], func(h held) bool { return slices.Contains(e.acked, h.Delivery) })
	}
	if e.ends != nil {
		delete(p.transactions, *e.ends)
	}
}
