package tap

import (
	"encoding/binary"
	"maps"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	shortestPoll = 5 * time.Millisecond
	// roundPause lengthens each round of fetches. A skip needs only one round, and further rounds just cost CPU time.
	roundPause = 15 * time.Millisecond
)

// polls reports whether the first bytes of a write are the header of a fetch.
func polls(first []byte) bool {
	const key, version = 4, 6 // their offsets
	return len(first) > version && kmsg.Key(binary.BigEndian.Uint16(first[key:])) == kmsg.Fetch && first[version] == 0
}

// pollers counts the connections that fetch. A client such as kafka-go has one for each partition.
type pollers struct {
	mu     sync.Mutex
	latest map[*tap]time.Time
}

// length notes a fetch, and returns how long it may wait while the program settles. The connections share a limited
// rate, because the program would otherwise never be at rest.
func (p *pollers) length(t *tap, now time.Time) time.Duration {
	const forgetAfter = 2 * time.Second
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.latest == nil {
		p.latest = map[*tap]time.Time{}
	}
	maps.DeleteFunc(p.latest, func(_ *tap, at time.Time) bool { return now.Sub(at) > forgetAfter })
	p.latest[t] = now
	return roundPause + shortestPoll*time.Duration(len(p.latest))
}

// untilNextRound lets the fetches of all connections end together, so that the program rests between two rounds.
func untilNextRound(period time.Duration, now time.Time) time.Duration {
	return max(shortestPoll, now.Truncate(period).Add(period).Sub(now))
}

// forget drops a closed connection. After each skip, kafka-go replaces those whose deadlines have passed.
func (p *pollers) forget(t *tap) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.latest, t)
}
