package ledger

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/url"
	"testing"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func TestAnImplicitSubscriptionIsNoSignOfAWrongName(t *testing.T) {
	l := New(Config{Ready: func(wire.Subscription) (bool, error) { return false, nil }}, nil)
	w := l.Watcher(new(Instance))
	w.Subscribed(wire.Subscription{To: "%RETRY%shop", Implicit: true})
	w.Subscribed(wire.Subscription{To: "payments"})
	if got := l.records.Contact.Elsewhere; got != "payments" {
		t.Errorf("the program is said to read %q, want payments", got)
	}
}

// idleTap hands out the context of its connection, and discards all data.
type idleTap chan context.Context

func (c idleTap) FromProgram(ctx context.Context, from io.Reader, to io.Writer) error {
	c <- ctx
	return c.FromBroker(ctx, from, to)
}

func (idleTap) FromBroker(_ context.Context, from io.Reader, _ io.Writer) error {
	_, err := io.Copy(io.Discard, from)
	return err
}

// openProxy returns a proxy, and a function that connects to it and returns the context that a tap gets.
func openProxy(t *testing.T) (*wire.Proxy, func() context.Context) {
	t.Helper()
	broker, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = broker.Close() })
	tap := make(idleTap, 1)
	protocol := wire.Protocol{Tap: func(wire.Watcher, *url.URL, wire.Through) wire.Tap { return tap }}
	proxy, err := wire.ListenAt(t.Context(), 0, protocol, &url.URL{Host: broker.Addr().String()}, wire.Unwatched{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(proxy.Close)
	return proxy, func() context.Context {
		c, err := new(net.Dialer).DialContext(t.Context(), "tcp", fmt.Sprint("127.0.0.1:", proxy.Port()))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		if _, err := io.WriteString(c, "a greeting without TLS"); err != nil {
			t.Fatal(err)
		}
		return <-tap
	}
}

func TestPublishOnAnEvictedConnectionIsNoEvent(t *testing.T) {
	l := New(Config{Clock: timing.System{}, Ignores: func(string) bool { return false }}, new(probe.Matcher))
	l.records.Current = l.records.Add(scenario.Injection{})
	w := l.Watcher(new(Instance))
	proxy, connect := openProxy(t)
	evicted := connect()
	proxy.Forsake()
	if err := w.Published(evicted, []wire.Publication{{To: "paid"}}); err == nil || len(l.records.Events) != 0 {
		t.Fatalf("on the old connection: %d events and the error %v, want only an error", len(l.records.Events), err)
	}
	if err := w.Published(connect(), []wire.Publication{{To: "paid"}}); err != nil || len(l.records.Events) != 1 {
		t.Errorf("on a new connection: %d events and the error %v, want one event", len(l.records.Events), err)
	}
}
