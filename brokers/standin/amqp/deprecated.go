package amqp

import "time"

// age lets time pass for the messages of a single queue; see brokers.Ager.
func (b *broker) age(name string, by time.Duration) {
	_ = b.do(func() error {
		if q := b.queues[name]; q != nil {
			q.age(by)
			b.dropExpired(q)
		}
		return nil
	})
}
