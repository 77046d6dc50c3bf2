package pulsar

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/apache/pulsar-client-go/pulsar"
	"github.com/apache/pulsar-client-go/pulsar/backoff"
	"github.com/apache/pulsar-client-go/pulsar/log"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/mqlab/mqlab/brokers"
)

const (
	// answerTimeout is how long the library waits for a response.
	answerTimeout = 5 * time.Second
	// keepAlive is the ping interval. The library drops the connection after two silent
	// intervals. On a busy machine a broker can be silent for seconds.
	keepAlive = 3 * time.Second
	// dialTimeout bounds the library's own dial; the broker has just answered.
	dialTimeout = 2 * time.Second
	// closeTimeout bounds a graceful close.
	closeTimeout = 2 * time.Second
	// never is longer than any run.
	never = 24 * time.Hour
)

// link is a library client with a single producer or consumer. A link never reconnects:
// the library would retry forever, block all calls meanwhile and recreate a deleted
// topic.
type link struct {
	client pulsar.Client
	lost   chan struct{} // closed when the connection is gone
	once   sync.Once

	mu      sync.Mutex
	closed  bool
	running sync.WaitGroup // library calls in progress
}

// newLink creates a client that connects on first use.
func newLink(s site, clientName string) (*link, error) {
	o := pulsar.ClientOptions{
		URL: "pulsar://" + s.host, ConnectionTimeout: dialTimeout, OperationTimeout: answerTimeout, KeepAliveInterval: keepAlive,
		ConnectionMaxIdleTime: -1, // the idle check leaks a goroutine
		Logger:                log.DefaultNopLogger(), MetricsRegisterer: prometheus.NewRegistry(), Description: clientName,
	}
	if s.tls {
		o.URL, o.TLSValidateHostname = "pulsar+ssl://"+s.host, true
	}
	if s.token != "" {
		o.Authentication = pulsar.NewAuthenticationToken(s.token)
	}
	client, err := pulsar.NewClient(o)
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}
	return &link{client: client, lost: make(chan struct{})}, nil
}

// reconnecting is the library's BackOffPolicyFunc. The library calls this function when
// starting to reconnect and gives no other sign of a lost connection; see also
// noReconnect. The library's dead-letter producer also calls the function, without any
// failure.
func (l *link) reconnecting() backoff.Policy {
	callers := make([]uintptr, 1)
	runtime.Callers(2, callers)
	if who, _ := runtime.CallersFrames(callers).Next(); !strings.Contains(who.Function, "dlqRouter") {
		l.lose()
	}
	return backoff.NewDefaultBackoff()
}

// lose marks the connection as lost.
func (l *link) lose() { l.once.Do(func() { close(l.lost) }) }

// noReconnect is the library's MaxReconnectToBroker.
func noReconnect() *uint { return new(uint) }

// alive reports whether the connection is up, as far as the library knows.
func (l *link) alive() bool {
	select {
	case <-l.lost:
		return false
	default:
		return true
	}
}

// call runs a library call that takes no context. If ctx ends first, f continues until
// the library's timeout. close waits for f, because a call that races with the library's
// shutdown never returns.
func (l *link) call(ctx context.Context, f func() error) error {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return brokers.ErrConnectionLost
	}
	done := make(chan error, 1)
	l.running.Go(func() { done <- f() })
	l.mu.Unlock()
	select {
	case err := <-done:
		if err != nil && ctx.Err() != nil {
			return ctx.Err()
		}
		return translate(err)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// close disconnects and waits for the broker's confirmation, at most until ctx ends or
// closeTimeout passes. The library may then continue in the background for up to
// answerTimeout.
func (l *link) close(ctx context.Context, end func()) {
	l.mu.Lock()
	first := !l.closed
	l.closed = true
	l.mu.Unlock()
	if !first {
		return
	}
	done := make(chan struct{})
	go func() { // ends with the library's answerTimeout at the latest
		defer close(done)
		l.running.Wait()
		end()
		l.client.Close()
	}()
	timer := time.NewTimer(closeTimeout)
	defer timer.Stop()
	select {
	case <-done:
	case <-ctx.Done():
	case <-timer.C:
	}
}

// translate maps a library error to the errors of package brokers. Broker errors are
// available only as text: "server error: CODE: MESSAGE", or a bare code for lookups. err
// itself is not wrapped, because the library's timeouts would look like an expiry of the
// caller's context.
func translate(err error) error {
	translated := errors.Is(err, brokers.ErrConnectionLost) || errors.Is(err, brokers.ErrRefused)
	if err == nil || translated {
		return err
	}
	text := strings.ReplaceAll(err.Error(), "\n", ": ")
	for _, word := range []string{"TopicNotFound", "SubscriptionNotFound"} {
		if strings.Contains(text, word) {
			return fmt.Errorf("%w: %w: %s", brokers.ErrRefused, brokers.ErrNotFound, text)
		}
	}
	for _, word := range []string{"server error: ", "ack response error: ", "AuthenticationError", "AuthorizationError"} {
		if strings.Contains(text, word) {
			return fmt.Errorf("%w: %s", brokers.ErrRefused, text)
		}
	}
	return fmt.Errorf("%w: %s", brokers.ErrConnectionLost, text)
}
