package standin

import (
	"io"
	"net"
	"sync"
	"time"
)

// flushTimeout is how long a client has to read the remaining frames of a closing connection.
const flushTimeout = time.Second

// Outbox buffers a connection's outgoing frames. Add never blocks, so a server can call
// Add under its lock without waiting for a slow client.
type Outbox struct {
	mu      sync.Mutex
	changed sync.Cond // signalled after an add, a write or a close
	buf     []byte
	writing int    // bytes being written
	resume  func() // set by Full until everything is written
	closed  bool
}

// NewOutbox returns an empty Outbox.
func NewOutbox() *Outbox {
	o := &Outbox{}
	o.changed.L = &o.mu
	return o
}

// Add calls put to append frames. Once the outbox is closed, Add does nothing and returns false.
func (o *Outbox) Add(put func([]byte) []byte) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.closed {
		o.buf = put(o.buf)
		o.changed.Broadcast()
	}
	return !o.closed
}

// Waiting returns the number of unwritten bytes.
func (o *Outbox) Waiting() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.buf) + o.writing
}

// Full reports whether at least limit bytes are unwritten. If so, the writer calls
// resume, with no lock held, once the outbox is empty.
func (o *Outbox) Full(limit int, resume func()) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.buf)+o.writing < limit || o.closed {
		return false
	}
	o.resume = resume
	return true
}

// Room waits until at most limit bytes are unwritten.
func (o *Outbox) Room(limit int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for len(o.buf)+o.writing > limit && !o.closed {
		o.changed.Wait()
	}
}

// Serve writes frames while read runs, then flushes the rest. The caller must close nc,
// whose deadline expires a second after read returns.
func (o *Outbox) Serve(nc net.Conn, read func()) {
	var writer sync.WaitGroup
	writer.Go(func() { o.drain(nc) })
	read()
	// A client that stops reading must not block the shutdown.
	_ = nc.SetDeadline(time.Now().Add(flushTimeout))
	o.mu.Lock()
	o.closed = true
	o.changed.Broadcast()
	o.mu.Unlock()
	writer.Wait()
}

// drain writes until the outbox is closed and empty. A write error closes the connection,
// which stops the reader.
func (o *Outbox) drain(nc io.WriteCloser) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for {
		resume := o.resume
		switch {
		case len(o.buf) > 0:
			chunk := o.buf
			o.buf, o.writing = nil, len(chunk)
			o.mu.Unlock()
			_, err := nc.Write(chunk)
			o.mu.Lock()
			o.writing = 0
			o.changed.Broadcast()
			if err != nil {
				o.closed, o.buf = true, nil
				_ = nc.Close()
			}
		case o.closed:
			return
		case resume != nil:
			o.resume = nil
			o.mu.Unlock()
			resume()
			o.mu.Lock()
		default:
			o.changed.Wait()
		}
	}
}
