package pulsar

import (
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"
)

// replicas is Pulsar's default number of points per consumer on the hash ring.
const replicas = 100

// first selects the active consumer: the owner of the first point after the topic's hash
// (AbstractDispatcherSingleActiveConsumer). The newer consumer wins a tie.
func (s *subscription) first() *consumer {
	latest := slices.Clone(s.consumers)
	slices.Reverse(latest)
	return next(latest, murmur3("persistent://"+namespace+"/"+s.t.name), func(co *consumer, n int) uint32 {
		return murmur3(fmt.Sprint(co.name, n))
	})
}

// owner selects the consumer for a key on a ring of 65535 slots
// (ConsistentHashingStickyKeyConsumerSelector). When a consumer joins or leaves, only
// that consumer's keys move.
func (s *subscription) owner(key string) *consumer {
	twins, twin := map[string]int{}, map[*consumer]int{} // consumers of the same name are numbered
	for _, co := range s.consumers {
		twin[co] = twins[co.name]
		twins[co.name]++
	}
	return next(s.consumers, murmur3(key)%65535, func(co *consumer, n int) uint32 {
		return murmur3(fmt.Sprintf("%s\x00%d\x00%d", co.name, twin[co], n)) % 65535
	})
}

// next returns the consumer with the first point at or after place.
func next(cs []*consumer, place uint32, point func(co *consumer, n int) uint32) (best *consumer) {
	var least uint32
	for _, co := range cs {
		for n := range replicas {
			if d := point(co, n) - place; best == nil || d < least { // earlier points wrap around
				best, least = co, d
			}
		}
	}
	return best
}

// murmur3 is MurmurHash3_x86_32 without the sign, as Pulsar uses it
// (org.apache.pulsar.common.util.Murmur3_32Hash).
func murmur3(s string) uint32 {
	const c1, c2 = 0xcc9e2d51, 0x1b873593
	var h uint32
	b := []byte(s)
	for ; len(b) >= 4; b = b[4:] {
		h ^= bits.RotateLeft32(binary.LittleEndian.Uint32(b)*c1, 15) * c2
		h = bits.RotateLeft32(h, 13)*5 + 0xe6546b64
	}
	tail := binary.LittleEndian.Uint32(append(slices.Clone(b), 0, 0, 0, 0))
	h ^= bits.RotateLeft32(tail*c1, 15) * c2
	h ^= uint32(len(s))
	h ^= h >> 16
	h *= 0x85ebca6b
	h ^= h >> 13
	h *= 0xc2b2ae35
	h ^= h >> 16
	return h &^ (1 << 31)
}
