package pulsar

import (
	"strings"
	"sync"

	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// namespace is the only one.
const namespace = "public/default"

// broker is everything that the server holds, under one lock.
type broker struct {
	url      string // what a lookup answers
	requests map[int]request

	mu      sync.Mutex
	topics  map[string]*topic // by their name without the namespace
	ledgers uint64
	names   uint64 // producers that got a name
}

func newBroker(addr string) *broker {
	return &broker{url: "pulsar://" + addr, requests: requests(), topics: map[string]*topic{}}
}

// topic finds a topic named T, public/default/T or persistent://public/default/T.
func (b *broker) topic(full string) (*topic, *refusal) {
	name, ok := strings.CutPrefix(strings.TrimPrefix(full, "persistent://"), namespace+"/")
	if !ok && strings.Contains(full, "/") {
		return nil, refuse(codeInvalidName, "topics lie in persistent://%s here", namespace)
	}
	t := b.topics[name]
	if t == nil {
		return nil, refuse(codeTopicNotFound, "Topic %s not found", full)
	}
	return t, nil
}

// create makes a topic; false says that it is there already.
func (b *broker) create(name string) bool {
	if b.topics[name] != nil {
		return false
	}
	b.ledgers++
	b.topics[name] = &topic{name: name, ledger: b.ledgers, producers: map[*producer]struct{}{}, subs: map[string]*subscription{}}
	return true
}

// remove deletes a topic with everybody on it, who is told.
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
