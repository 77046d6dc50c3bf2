package tap

import (
	"cmp"
	"net/url"
	"strconv"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/observe/wire"
)

// Protocol returns Kafka's protocol for one program.
func Protocol() wire.Protocol {
	p := &program{decompressor: kgo.DefaultDecompressor(), names: map[[16]byte]string{}, partitions: map[string]int{}, groups: map[string][]string{},
		members: map[string]*member{}, transactions: map[producer]effect{}, batches: map[batch]bool{}}
	return wire.Protocol{Port: 9092, OftenSecure: []int{9093, 9094, 9096, 9098}, Greets: greets, Bare: true, Names: []string{"KAFKA", "BOOTSTRAP", "BROKER"},
		Schemes: []string{"kafka", "kafka+ssl", "plaintext", "ssl", "sasl_plaintext", "sasl_ssl"},
		Offsets: &p.offsets, Bury: p.bury, HideCommits: p.hideCommits, Coordinated: true, ChecksTime: true, HoldsGroupsBack: true, Polls: polls,
		Tap: func(w wire.Watcher, broker *url.URL, way wire.Through) wire.Tap {
			return &tap{program: p, watch: w, broker: broker, way: way, asked: map[int32]question{},
				announced: map[string]bool{}, unannounced: map[string]bool{}}
		}}
}

// program holds the state that all connections of a program share.
type program struct {
	pollers      pollers
	decompressor kgo.Decompressor
	offsets      wire.Offsets

	mu           sync.Mutex               // never held while the watcher is called
	names        map[[16]byte]string      // of the topics, by ID
	partitions   map[string]int           // by topic
	groups       map[string][]string      // that read a topic
	members      map[string]*member       // by member ID
	transactions map[producer]effect      // that are open
	batches      map[batch]bool           // that the broker has got
	hidden       string                   // the topic that looks new
	beginnings   map[wire.Partition]int64 // of the hidden topic
}

// partition resolves the topic ID that newer requests use instead of a name. The caller holds the lock.
func (p *program) partition(topic string, id [16]byte, number int32) wire.Partition {
	return wire.Partition{Topic: cmp.Or(topic, p.names[id]), Name: strconv.Itoa(int(number))}
}

// learnTopics notes the IDs and sizes of topics.
func (p *program) learnTopics(a *kmsg.MetadataResponse) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, t := range a.Topics {
		if t.Topic != nil && t.ErrorCode == 0 {
			p.names[t.TopicID], p.partitions[*t.Topic] = *t.Topic, len(t.Partitions)
		}
	}
}
