package remoting

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers/internal/simclock"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// maxTimerDelay is the real broker's default for timerMaxDelaySec.
const maxTimerDelay = 3 * 24 * time.Hour

// timerDelay returns the delay of a timer message, or 0. A time of delivery counts from the message's
// birth, because both come from the producer's clock, which may differ from the broker's.
func timerDelay(m *wire.Message) (time.Duration, error) {
	for _, form := range []struct {
		property string
		unit     time.Duration
		start    int64
	}{
		{"TIMER_DELAY_SEC", time.Second, 0},
		{"TIMER_DELAY_MS", time.Millisecond, 0},
		{"TIMER_DELIVER_MS", time.Millisecond, cmp.Or(m.Born, time.Now().UnixMilli())},
	} {
		value := m.Properties[form.property]
		if value == "" {
			continue
		}
		end, err := strconv.ParseInt(value, 10, 64)
		if err != nil {
			return 0, fmt.Errorf("%s is not a number", form.property)
		}
		count := max(0, end-form.start)
		if count > int64(maxTimerDelay/form.unit) {
			return 0, fmt.Errorf("the delay must not exceed %v", maxTimerDelay)
		}
		return time.Duration(count) * form.unit, nil
	}
	return 0, nil
}

// put stores a message, or holds it back if it has a delay level or a timer.
func (b *broker) put(m *wire.Message) {
	level, _ := strconv.Atoi(m.Properties[propDelay])
	level = min(level, len(delays()))
	timer, _ := timerDelay(m) // checked when the message was sent
	switch {
	case strings.HasPrefix(m.Topic, deadPrefix):
		b.store(m)
	case level > 0:
		b.storeDelayed(m, scheduleTopic, level-1, delays()[level-1])
	case timer > 0:
		b.storeDelayed(m, timerTopic, 0, timer)
	default:
		b.store(m)
	}
}

// storeDelayed keeps a message in a queue of the broker's own until its delay is over.
func (b *broker) storeDelayed(m *wire.Message, topic string, queue int, delay time.Duration) {
	m.Properties[propRealTopic], m.Properties[propRealQueue] = m.Topic, strconv.Itoa(int(m.Queue))
	m.Topic, m.Queue = topic, int32(queue)
	b.store(m)
	b.delayed[m] = b.clock.AfterFunc(delay, func() { b.releaseDelayed(m) })
}

// releaseDelayed copies a message to its target queue, if that queue still exists.
func (b *broker) releaseDelayed(original *wire.Message) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.delayed, original)
	m := *original
	queue, _ := strconv.Atoi(m.Properties[propRealQueue])
	m.Topic, m.Queue = m.Properties[propRealTopic], int32(queue) // the delay properties remain
	if t := b.topics[m.Topic]; t != nil && queue < len(t.queues) {
		b.store(&m)
	}
}

// advance serves the request that skips time.
func (b *broker) advance(q *wire.Frame) *wire.Frame {
	by, err := simclock.ParseSkip(q.Fields[simclock.Param])
	if err != nil {
		return failure(wire.BadParameter, "%v", err)
	}
	b.clock.Advance(by)
	return successBody(b.nextDue())
}

// nextDue returns the first delayed message that a consumer will get, and its target topic.
func (b *broker) nextDue() (next simclock.Due) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for m, timer := range b.delayed {
		if target := m.Properties[propRealTopic]; b.hasReader(target) {
			next.Add(timer.Left(), target)
		}
	}
	return next
}

// hasReader reports whether a consumer reads a topic, or will after its next rebalance.
func (b *broker) hasReader(name string) bool {
	t := b.topics[name]
	if t == nil {
		return false
	}
	for _, g := range b.groups {
		if _, subscribed := g.reads[name]; subscribed {
			return true
		}
	}
	return t.pulled || strings.HasPrefix(name, retryPrefix)
}
