package rocketmq

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"sync"
	"time"

	"github.com/apache/rocketmq-client-go/v2/primitive"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// answerTimeout is the patience with a server that says nothing or is busy, where the
// caller's context has more. On a machine with too much to do a broker has been
// silent for over 2 s.
const answerTimeout = 10 * time.Second

// refused is an answer as an error of the contract, nil for success.
func refused(a *wire.Frame) error {
	switch a.Code {
	case wire.Success:
		return nil
	case wire.TopicMissing:
		return fmt.Errorf("%w: %w: %d %s", brokers.ErrRefused, brokers.ErrNotFound, a.Code, a.Remark)
	}
	return fmt.Errorf("%w: %d %s", brokers.ErrRefused, a.Code, a.Remark)
}

// link is one connection that speaks the remoting protocol. Its reader ends
// with the connection.
type link struct {
	nc    net.Conn
	cred  primitive.Credentials
	alive context.Context // ends with the connection, for whatever reason
	end   context.CancelCauseFunc
	news  chan struct{} // the broker has said that a group has changed
	// questions are the broker's about half messages; one for which there is no room is
	// asked again.
	questions chan *wire.Frame

	mu      sync.Mutex
	opaque  int32
	waiting map[int32]chan *wire.Frame
	running sync.WaitGroup
}

// dial connects to a name server or a broker.
func dial(ctx context.Context, addr string, a access) (*link, error) {
	nc, err := brokers.Dial(ctx, addr, a.tls)
	if err != nil {
		if ctx.Err() != nil {
			return nil, fmt.Errorf("connect to %s: %w", addr, ctx.Err())
		}
		return nil, fmt.Errorf("connect to %s: %w: %w", addr, brokers.ErrConnectionLost, err)
	}
	l := &link{nc: nc, cred: a.cred, news: make(chan struct{}, 1), questions: make(chan *wire.Frame, 64), waiting: map[int32]chan *wire.Frame{}}
	l.alive, l.end = context.WithCancelCause(context.Background())
	l.running.Go(l.read)
	return l, nil
}

// read hands out the answers until the connection ends.
func (l *link) read() {
	defer l.end(brokers.ErrConnectionLost)
	defer l.cut()
	r := bufio.NewReader(l.nc)
	for {
		a, err := wire.Read(r)
		if err != nil {
			return
		}
		if a.Flag&wire.Answer == 0 {
			l.hear(a)
			continue
		}
		l.mu.Lock()
		if ch := l.waiting[a.Opaque]; ch != nil {
			delete(l.waiting, a.Opaque)
			ch <- a // it has room
		}
		l.mu.Unlock()
	}
}

// hear takes what the broker says on its own account; no other request is served.
func (l *link) hear(q *wire.Frame) {
	switch q.Code {
	case wire.ConsumersChanged:
		select {
		case l.news <- struct{}{}:
		default: // nobody has looked since the last time
		}
	case wire.CheckTransaction:
		select {
		case l.questions <- q:
		default:
		}
	}
}

// fields are a request's parameters.
type fields = map[string]string

// call asks and waits for the answer, whatever it is, at most answerTimeout. A
// server that stays silent for that long counts as lost.
func (l *link) call(ctx context.Context, code int, ext fields, body []byte) (*wire.Frame, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, answerTimeout, fmt.Errorf("%w: no answer within %v", brokers.ErrConnectionLost, answerTimeout))
	defer cancel()
	return l.wait(ctx, code, ext, body)
}

// wait is call for an answer that may take as long as ctx does. A server that is busy
// is asked again.
func (l *link) wait(ctx context.Context, code int, ext fields, body []byte) (*wire.Frame, error) {
	for {
		a, err := l.exchange(ctx, code, ext, body)
		if err != nil || a.Code != wire.SystemBusy || pause(ctx) != nil {
			return a, err
		}
	}
}

func (l *link) exchange(ctx context.Context, code int, ext fields, body []byte) (*wire.Frame, error) {
	if err := context.Cause(ctx); err != nil {
		return nil, err // a quick server would answer all the same
	}
	ch, err := l.send(code, 0, ext, body)
	if err == nil {
		select {
		case a := <-ch:
			return a, nil
		case <-l.alive.Done():
			err = context.Cause(l.alive)
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
		select {
		case a := <-ch: // it was this process that was late
			return a, nil
		default:
		}
	}
	if errors.Is(err, brokers.ErrConnectionLost) {
		l.cut() // half a request may be on its way, or an answer that comes too late
	}
	return nil, fmt.Errorf("ask %s (request %d): %w", l.nc.RemoteAddr(), code, err)
}

// ask is call for a request whose only good answer is success.
func (l *link) ask(ctx context.Context, code int, ext fields, body []byte) (*wire.Frame, error) {
	a, err := l.call(ctx, code, ext, body)
	if err == nil {
		err = refused(a)
	}
	return a, err
}

// send writes a request. With the flag OneWay there is no answer.
func (l *link) send(code, flag int, ext fields, body []byte) (<-chan *wire.Frame, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.opaque++
	q := wire.Frame{Code: code, Language: "GO", Version: 317, Opaque: l.opaque, Flag: flag, Fields: fields{}, Body: body}
	maps.Copy(q.Fields, ext)
	if !l.cred.IsEmpty() {
		q.Fields["AccessKey"] = l.cred.AccessKey
		q.Fields["Signature"] = q.Signature(l.cred.SecretKey)
	}
	b, err := q.Append(nil)
	if err != nil {
		return nil, err
	}
	if err := l.nc.SetWriteDeadline(time.Now().Add(answerTimeout)); err != nil {
		return nil, fmt.Errorf("%w: %w", brokers.ErrConnectionLost, err)
	}
	ch := make(chan *wire.Frame, 1)
	if flag&wire.OneWay == 0 {
		l.waiting[l.opaque] = ch
	}
	if _, err := l.nc.Write(b); err != nil {
		return nil, fmt.Errorf("%w: %w", brokers.ErrConnectionLost, err)
	}
	return ch, nil
}

// cut ends the connection.
func (l *link) cut() { l.nc.Close() } //nolint:errcheck // it may be closed already

// close ends the connection and its reader.
func (l *link) close() {
	if l == nil {
		return
	}
	l.cut()
	l.running.Wait()
}
