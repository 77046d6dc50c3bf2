package tap

import "github.com/mqlab/mqlab/brokers/wire/amqp"

// AnnounceShutdown implements wire.Announcer. Some clients report this close in another way than a broken connection.
func (t *tap) AnnounceShutdown() bool {
	const connectionForced = 320
	t.mu.Lock()
	program, open := t.program, t.open
	t.announced = open
	t.mu.Unlock()
	if program == nil || !open {
		return false
	}
	notice := amqp.Method{
		ID: amqp.ConnectionClose, ReplyCode: connectionForced,
		ReplyText: "CONNECTION_FORCED - broker forced connection closure with reason 'shutdown'",
	}
	_, err := program.Write(notice.Append(nil, 0))
	return err == nil
}
