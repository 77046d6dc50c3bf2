package tap

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/observe/wire"
)

// Protocol returns RocketMQ's protocol for one program. The proxy stands before the name
// server, and before each broker that the name server names.
func Protocol() wire.Protocol {
	p := &program{pulled: map[int64]remoting.Message{}, halves: map[string]half{},
		brokers: map[string]bool{}, locks: map[string]lock{}, queues: map[string]int{},
		members: map[reading][]member{}, aliases: map[client]alias{}}
	return wire.Protocol{Port: 9876, Greets: greets, Schemes: []string{"rocketmq"}, Bare: true, Names: []string{"ROCKETMQ", "NAMESRV", "NAMESERVER"},
		Unfollowed: func(port int, first []byte) bool { return port == grpcPort && isGRPC(first) },
		Offsets:    &p.offsets, Bury: p.bury, Undecided: p.undecided,
		Tap: func(w wire.Watcher, broker *url.URL, way wire.Through) wire.Tap {
			return &tap{program: p, watch: w, broker: broker, way: way, asked: map[int32]request{},
				announced: map[reading]bool{}, tags: map[reading]string{}}
		}}
}

// program holds the state that all connections of a program share.
type program struct {
	offsets wire.Offsets

	mu      sync.Mutex                 // never held while the watcher is called
	pulled  map[int64]remoting.Message // by place in the commit log
	halves  map[string]half            // transactional messages without a decision, by ID
	brokers map[string]bool            // the addresses in routes
	locks   map[string]lock            // by body
	queues  map[string]int             // the sizes of topics
	members map[reading][]member
	groups  groupTopics
	aliases map[client]alias
}

// lock is a request of an orderly consumer.
type lock struct {
	by wire.Caller
	*remoting.Frame
}

// bury releases the queues of the orderly consumers that are gone. The broker would keep the queues
// locked for a minute.
func (p *program) bury(ctx context.Context, at *url.URL) (done string, err error) {
	p.mu.Lock()
	var locks []*remoting.Frame
	for body, l := range p.locks {
		if l.by.Gone() {
			locks = append(locks, l.Frame)
			delete(p.locks, body)
		}
	}
	for r, members := range p.members {
		p.members[r] = slices.DeleteFunc(members, func(m member) bool { return m.by.Gone() })
	}
	brokers := maps.Clone(p.brokers)
	p.mu.Unlock()
	for _, f := range locks {
		f.Code, done = remoting.UnlockQueues, "queues unlocked"
		for broker := range brokers {
			if err := call(ctx, at, broker, f); err != nil {
				return "", fmt.Errorf("unlock the queues of the dead program: %w", err)
			}
		}
	}
	return done, nil
}

// signed encodes a request with the credentials of the broker's address instead of the program's.
func signed(f *remoting.Frame, broker *url.URL) ([]byte, error) {
	if secret, ok := broker.User.Password(); ok {
		f.Sign(broker.User.Username(), secret)
	}
	return f.Append(nil)
}

// call sends a request on a new connection and waits for the response.
func call(ctx context.Context, broker *url.URL, server string, f *remoting.Frame) error {
	b, err := signed(f, broker)
	if err != nil {
		return err
	}
	c, err := wire.Dial(ctx, broker, server)
	if err != nil {
		return err
	}
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	context.AfterFunc(ctx, func() { _ = c.Close() })
	if _, err = c.Write(b); err == nil {
		_, err = remoting.Read(c)
	}
	return err
}
