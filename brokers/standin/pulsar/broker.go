package pulsar

import (
	"strings"
	"sync"

	"github.com/mqlab/mqlab/brokers/internal/simclock"
	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// namespace is the server's only namespace.
const namespace = "public/default"

// broker is the server's state, guarded by a single lock.
type broker struct {
	url      string // returned by lookups
	requests map[int]request
	clock    simclock.Clock

	mu      sync.Mutex
	topics  map[string]*topic // by their name without the namespace
	ledgers uint64
	names   uint64 // counter for generated producer names
}

func newBroker(addr string) *broker {
	return &broker{url: "pulsar://" + addr, requests: requests(), topics: map[string]*topic{}}
}

// topic finds a topic named T, public/default/T or persistent://public/default/T.
func (b *broker) topic(full string) (*topic, *refusal) {
	name, ok := strings.CutPrefix(strings.TrimPrefix(full, "persistent://"), namespace+"/")
	if !ok && strings.Contains(full, "/") {
		return nil, refuse(codeInvalidName,
			"a topic outside persistent://%s is not supported by mqlab's simulated broker", namespace)
	}
	t := b.topics[name]
	if t == nil {
		return nil, refuse(codeTopicNotFound, "Topic %s not found", full)
	}
	return t, nil
}

// create adds a topic, or returns false if the topic exists.
func (b *broker) create(name string) bool {
	if b.topics[name] != nil {
		return false
	}
	b.ledgers++
	b.topics[name] = &topic{name: name, ledger: b.ledgers, producers: map[*producer]struct{}{}, subs: map[string]*subscription{},
		delayed: map[uint64]*simclock.Timer{}}
	return true
}

// remove deletes a topic and closes its producers and consumers.
func (b *broker) remove(t *topic) {
	delete(b.topics, t.name)
	for p := range t.producers {
		delete(p.c.producers, p.id)
		p.c.tell(wire.CloseProducer, wire.Body(nil).Number(1, p.id).Number(2, ^uint64(0)))
	}
	for _, s := range t.subs {
		for _, co := range s.consumers {
			delete(co.c.consumers, co.id)
			co.c.tell(wire.CloseConsumer, wire.Body(nil).Number(1, co.id).Number(2, ^uint64(0)))
		}
	}
}
