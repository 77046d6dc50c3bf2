package remoting

import (
	"net/netip"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/brokers/internal/simclock"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// brokerName and clusterName are how the name server lists the broker.
const (
	brokerName  = "mqlab-embedded"
	clusterName = "mqlab"
)

// broker is the state of the name server and the broker. mu guards the fields that follow.
type broker struct {
	addr     netip.AddrPort
	requests map[int]request
	clock    simclock.Clock

	mu      sync.Mutex
	topics  map[string]*topic
	groups  map[string]*group
	locks   map[lockKey]queueLock
	log     map[int64]*wire.Message // by commit log offset
	logEnd  int64
	waiting []*pull
	halves  map[int64]int      // checks per open half message, by commit log offset
	senders map[string][]*conn // targets of transaction checks, by producer group
	delayed map[*wire.Message]*simclock.Timer
}

func newBroker(addr netip.AddrPort) *broker {
	b := &broker{addr: addr, requests: requests(), delayed: map[*wire.Message]*simclock.Timer{},
		topics: map[string]*topic{}, groups: map[string]*group{}, log: map[int64]*wire.Message{},
		locks: map[lockKey]queueLock{}, halves: map[int64]int{}, senders: map[string][]*conn{}}
	b.topics[scheduleTopic] = newTopic(len(delays()), readWrite)
	b.topics[timerTopic] = newTopic(1, readWrite)
	b.topics[halfTopic] = newTopic(1, readWrite)
	for _, name := range []string{"TOOLS_CONSUMER", "CID_ONSAPI_PERMISSION", "FILTERSRV_CONSUMER"} {
		b.groups[name] = newGroup()
	}
	return b
}

// leave removes a connection's memberships and suspended pulls.
func (b *broker) leave(c *conn) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.waiting = slices.DeleteFunc(b.waiting, func(p *pull) bool { return p.c == c })
	b.abandonLocks(c)
	for name, cs := range b.senders {
		b.senders[name] = slices.DeleteFunc(cs, func(s *conn) bool { return s == c })
	}
	for name, g := range b.groups {
		if g.leave(func(m *member) bool { return m.c == c }) {
			g.notify(name)
		}
	}
}
