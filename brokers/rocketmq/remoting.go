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

// answerTimeout bounds the wait for a silent or busy server. On an overloaded machine a
// broker has been silent for over 2 s.
const answerTimeout = 10 * time.Second

// refused converts a response to an error of package brokers, or nil on success.
func refused(a *wire.Frame) error {
	switch a.Code {
	case wire.Success:
		return nil
	case wire.TopicMissing:
		return fmt.Errorf("%w: %w: %d %s", brokers.ErrRefused, brokers.ErrNotFound, a.Code, a.Remark)
	}
	return fmt.Errorf("%w: %d %s", brokers.ErrRefused, a.Code, a.Remark)
}

// link is a remoting connection. The reader goroutine exits when the connection closes.
type link struct {
	nc           net.Conn
	cred         primitive.Credentials
	alive        context.Context // cancelled when the connection closes
	end          context.CancelCauseFunc
	groupChanged chan struct{} // signals a change of group membership
	// checks buffers transaction checks. The broker repeats checks that overflow the buffer.
	checks chan *wire.Frame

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
	l := &link{nc: nc, cred: a.cred, groupChanged: make(chan struct{}, 1), checks: make(chan *wire.Frame, 64), waiting: map[int32]chan *wire.Frame{}}
	l.alive, l.end = context.WithCancelCause(context.Background())
	l.running.Go(l.read)
	return l, nil
}

// read dispatches responses until the connection closes.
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
			l.handleRequest(a)
			continue
		}
		l.mu.Lock()
		if ch := l.waiting[a.Opaque]; ch != nil {
			delete(l.waiting, a.Opaque)
			ch <- a // buffered
		}
		l.mu.Unlock()
	}
}

// handleRequest handles two broker-initiated requests and ignores the rest.
func (l *link) handleRequest(q *wire.Frame) {
	switch q.Code {
	case wire.ConsumersChanged:
		select {
		case l.groupChanged <- struct{}{}:
		default: // a signal is already pending
		}
	case wire.CheckTransaction:
		select {
		case l.checks <- q:
		default:
		}
	}
}

// fields are a request's parameters.
type fields = map[string]string

// call sends a request and returns the response, successful or not. A server that is
// silent for answerTimeout counts as lost.
func (l *link) call(ctx context.Context, code int, ext fields, body []byte) (*wire.Frame, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, answerTimeout, fmt.Errorf("%w: no answer within %v", brokers.ErrConnectionLost, answerTimeout))
	defer cancel()
	return l.wait(ctx, code, ext, body)
}

// wait is like call but bounded only by ctx. Requests to a busy server are retried.
func (l *link) wait(ctx context.Context, code int, ext fields, body []byte) (*wire.Frame, error) {
	for {
		a, err := l.exchange(ctx, code, ext, body)
		serverBusy := err == nil && a.Code == wire.SystemBusy
		if !serverBusy || pause(ctx) != nil {
			return a, err
		}
	}
}

func (l *link) exchange(ctx context.Context, code int, ext fields, body []byte) (*wire.Frame, error) {
	if err := context.Cause(ctx); err != nil {
		return nil, err // otherwise a fast response could win the select below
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
		case a := <-ch: // the response has arrived; this process was slow
			return a, nil
		default:
		}
	}
	if errors.Is(err, brokers.ErrConnectionLost) {
		l.cut() // a partial request or a late response may be in flight
	}
	return nil, fmt.Errorf("ask %s (request %d): %w", l.nc.RemoteAddr(), code, err)
}

// ask is like call but turns an unsuccessful response into an error.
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
		q.Sign(l.cred.AccessKey, l.cred.SecretKey)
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

// cut closes the socket without waiting for the reader.
func (l *link) cut() { l.nc.Close() } //nolint:errcheck // may already be closed

// close ends the connection and its reader.
func (l *link) close() {
	if l == nil {
		return
	}
	l.cut()
	l.running.Wait()
}
