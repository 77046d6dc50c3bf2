package sender

import (
	"errors"
	"sync"
	"sync/atomic"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
)

// ErrRefused means that the server of a job queue has answered a truncated job with an error.
var ErrRefused = errors.New("the server has refused the job")

// ErrEncrypted means that a job has reached its queue unchanged, because it was sent under TLS. The tracer reads that,
// and the relay does not.
var ErrEncrypted = errors.New("it uses TLS; turn that off for the test, as in --env PGSSLMODE=disable")

// refusalWatch follows the requests of a command to the server of its queue. The command may also fail because of a check
// of its own, or because another server refuses the same text.
type refusalWatch struct {
	queue, number string
	sent          atomic.Bool // a request has had the job as JSON
	refused       atomic.Bool // the latest such request has failed

	mu         sync.Mutex
	namer      moment.Namer
	connection string // of that request
}

func (w *refusalWatch) request(m moment.Moment, data []byte) {
	if m.Verb != moment.Send || m.Target != w.queue {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.namer.Describe(m, data)
	if moment.ClosingBracket(data, w.number) >= 0 {
		w.connection = m.Connection
		w.sent.Store(true)
		w.refused.Store(false)
	}
}

// badContent matches the statuses of HTTP that object to a request's content. Any other error may pass.
var badContent = lazy.Regexp(`^HTTP/1\.\d (400|415|422)`)

func (w *refusalWatch) answer(m moment.Moment, data []byte) {
	if m.Target != w.queue {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if failed := w.namer.Answer(m, data).Failed || badContent().Match(data); failed && m.Connection == w.connection {
		w.refused.Store(true)
	}
}
