package rabbitmq

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers"
)

const (
	// handshakeTimeout must exceed the three seconds that the broker takes to reject a wrong password.
	handshakeTimeout = 10 * time.Second
	// closeTimeout bounds a graceful close.
	closeTimeout = 2 * time.Second
)

// session is a connection with a single channel.
type session struct {
	conn *amqp.Connection
	ch   *amqp.Channel
	raw  net.Conn

	// reason waits for the channel to close and returns the broker's error, or
	// ErrConnectionLost if the broker sent none.
	reason func() error

	calls sync.Mutex // serializes requests: the library gives a response to any waiting caller
}

type options struct {
	name      string
	heartbeat time.Duration
}

// open connects and opens the channel.
func open(ctx context.Context, at brokers.Address, o options) (*session, error) {
	set, err := read(at)
	if err != nil {
		return nil, err
	}
	s := &session{}
	u := at.URL()
	if set.tls {
		u.Scheme = "amqps"
	}
	vhost := strings.TrimPrefix(u.Path, "/")
	if vhost == "" {
		vhost = "/"
	}
	u.Path, u.RawPath, u.RawQuery = "", "", ""
	stop := func() bool { return true }
	conn, err := amqp.DialConfig(u.String(), amqp.Config{
		Vhost: vhost, Heartbeat: o.heartbeat, Locale: "en_US",
		Properties: amqp.Table{"connection_name": o.name, "product": "mqlab"},
		Dial: func(network, addr string) (net.Conn, error) {
			var d net.Dialer
			c, err := d.DialContext(ctx, network, addr)
			if err != nil {
				return nil, err
			}
			s.raw = c
			stop = context.AfterFunc(ctx, func() { c.Close() })       //nolint:errcheck // aborts the handshake
			return c, c.SetDeadline(time.Now().Add(handshakeTimeout)) // the library clears the deadline
		},
	})
	if !stop() {
		if err == nil {
			conn.CloseDeadline(time.Now()) //nolint:errcheck // the socket is already closed
		}
		err = errors.Join(ctx.Err(), err)
	}
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", at, translate(err))
	}
	s.conn = conn
	if err := s.reopen(ctx); err != nil {
		return nil, errors.Join(err, s.close(ctx))
	}
	return s, nil
}

// reopen opens a channel, initially or after a channel error.
func (s *session) reopen(ctx context.Context) error {
	return s.call(ctx, func() (err error) {
		if s.ch, err = s.conn.Channel(); err != nil {
			return fmt.Errorf("open a channel: %w", err)
		}
		closed := s.ch.NotifyClose(make(chan *amqp.Error, 1))
		s.reason = sync.OnceValue(func() error {
			if e := <-closed; e != nil { // the library sends at most one error
				return translate(e)
			}
			return brokers.ErrConnectionLost
		})
		return nil
	})
}

// call runs a synchronous library request, which takes no context. If ctx ends first,
// call closes the socket to abort the request.
func (s *session) call(ctx context.Context, f func() error) error {
	s.calls.Lock()
	defer s.calls.Unlock()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	stop := context.AfterFunc(ctx, func() { s.raw.Close() }) //nolint:errcheck // aborts the request
	err := f()
	if !stop() {
		return errors.Join(ctx.Err(), translate(err))
	}
	return translate(err)
}

// barrier makes a round trip through the queue process. The response proves that the
// broker has processed all earlier commands on the channel.
func (s *session) barrier(ctx context.Context, queue string) error {
	return s.call(ctx, func() error {
		_, err := s.ch.QueueDeclarePassive(queue, false, false, false, false, nil)
		return err
	})
}

// close closes the connection, gracefully if the broker responds. A connection that is
// already lost is not an error, even if the library has not noticed yet.
func (s *session) close(ctx context.Context) error {
	deadline := time.Now().Add(closeTimeout)
	if d, ok := ctx.Deadline(); ok && d.Before(deadline) {
		deadline = d
	}
	err := translate(s.conn.CloseDeadline(deadline))
	s.raw.Close() //nolint:errcheck // already closed after a graceful close
	if err == nil || errors.Is(err, brokers.ErrConnectionLost) {
		return nil
	}
	return fmt.Errorf("close the connection: %w", err)
}

var (
	errInternal = errors.New("541")
	errLocked   = errors.New("405")
)

// translate maps a library error to the errors of package brokers. The codes are from the
// AMQP 0-9-1 reference, section 1.2.
func translate(err error) error {
	var e *amqp.Error
	var network net.Error
	switch {
	case err == nil, errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return err
	case errors.Is(err, brokers.ErrConnectionLost), errors.Is(err, brokers.ErrRefused):
		return err
	case errors.As(err, &e):
		switch e.Code {
		case amqp.NotFound:
			return fmt.Errorf("%w: %w: %s", brokers.ErrRefused, brokers.ErrNotFound, e.Reason)
		case amqp.ResourceLocked:
			return fmt.Errorf("%w: %w %s", brokers.ErrRefused, errLocked, e.Reason)
		case amqp.AccessRefused, amqp.PreconditionFailed, amqp.NotAllowed, amqp.NotImplemented:
			return fmt.Errorf("%w: %d %s", brokers.ErrRefused, e.Code, e.Reason)
		case amqp.InternalError:
			return fmt.Errorf("%w: %w: %s", brokers.ErrConnectionLost, errInternal, e.Reason)
		}
		return fmt.Errorf("%w: %d %s", brokers.ErrConnectionLost, e.Code, e.Reason)
	case errors.As(err, &network), errors.Is(err, amqp.ErrClosed):
		return fmt.Errorf("%w: %w", brokers.ErrConnectionLost, err)
	}
	return fmt.Errorf("%w: %w", brokers.ErrConnectionLost, err)
}
