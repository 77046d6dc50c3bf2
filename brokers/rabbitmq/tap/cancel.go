package tap

import (
	"io"
	"slices"

	"github.com/mqlab/mqlab/brokers/wire/amqp"
)

// cancel ends the consumers of a queue on a channel; see wire.ErrDismiss. The program learns of it when the broker
// has agreed, so that no delivery follows the notice.
func (t *tap) cancel(c *channel, queue string, broker io.Writer) error {
	var frames []byte
	t.mu.Lock()
	for tag, consume := range c.consumers {
		if consume.Queue == queue {
			c.cancelled = append(c.cancelled, tag)
			frames = amqp.Method{ID: amqp.BasicCancel, ConsumerTag: tag}.Append(frames, c.number)
		}
	}
	t.mu.Unlock()
	_, err := broker.Write(frames)
	return err
}

// notice turns the broker's answer to cancel into the notice for the program. The caller holds the lock.
func (c *channel) notice(tag string, answer []byte) []byte {
	i := slices.Index(c.cancelled, tag)
	if i < 0 { // the program has asked
		return answer
	}
	c.cancelled = slices.Delete(c.cancelled, i, i+1)
	delete(c.consumers, tag)
	return amqp.Method{ID: amqp.BasicCancel, ConsumerTag: tag, NoWait: true}.Append(nil, c.number)
}
