package rabbitmq

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/standin"
	embedded "github.com/mqlab/mqlab/brokers/standin/amqp"
)

// queueOn starts a simulated broker with a queue and returns the address.
func queueOn(t *testing.T, through func(hostPort string) string) (brokers.Address, brokers.Destination) {
	t.Helper()
	s, err := embedded.Open(t.Context(), standin.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() }) //nolint:errcheck // never fails
	at, err := brokers.ParseAddress(s.URL())
	if err != nil {
		t.Fatal(err)
	}
	d := brokers.Destination{Queue: "orders"}
	if err := (Driver{}).Prepare(t.Context(), at, d); err != nil {
		t.Fatal(err)
	}
	u := at.URL()
	u.Host = through(u.Host)
	if at, err = brokers.ParseAddress(u.String()); err != nil {
		t.Fatal(err)
	}
	return at, d
}

// The return of an abandoned Send does not affect the next Send.
func TestLateReturn(t *testing.T) {
	at, d := queueOn(t, func(direct string) string { return direct })
	p, err := Driver{}.OpenProducer(t.Context(), at, d, brokers.ProducerOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close(t.Context()) //nolint:errcheck // the test is over
	p.(*producer).returns <- amqp.Return{MessageId: "m1", ReplyCode: 312}
	for _, id := range []string{"m2", "m3"} {
		if _, err := p.Send(t.Context(), brokers.Message{ID: id, Body: []byte("x")}); err != nil {
			t.Error(err)
		}
	}
}

// Send honors its context even if the broker stops reading.
func TestSendEndsWithItsContext(t *testing.T) {
	var reads sync.Mutex
	at, d := queueOn(t, func(direct string) string { return relay(t, direct, &reads) })
	p, err := Driver{}.OpenProducer(t.Context(), at, d, brokers.ProducerOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close(t.Context()) //nolint:errcheck // the test is over
	reads.Lock()
	defer reads.Unlock()
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	start := time.Now()
	_, err = p.Send(ctx, brokers.Message{ID: "m1", Body: make([]byte, 64<<20)}) // more than the sockets hold
	if took := time.Since(start); !errors.Is(err, context.DeadlineExceeded) || took > 5*time.Second {
		t.Errorf("%v after %v", err, took)
	}
}

// relay forwards a client's bytes, pausing while the test holds the lock.
func relay(t *testing.T, target string, reads *sync.Mutex) string {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go func() { // ends with the listener
		for {
			near, err := ln.Accept()
			if err != nil {
				return
			}
			far, err := net.Dial("tcp", target)
			if err != nil {
				near.Close() //nolint:errcheck // the client sees EOF
				return
			}
			go func() { io.Copy(near, far); near.Close() }() //nolint:errcheck // closing either side closes both
			go func() {
				defer far.Close() //nolint:errcheck // as above
				b := make([]byte, 32<<10)
				for {
					n, err := near.Read(b)
					reads.Lock()
					reads.Unlock() //nolint:staticcheck // the lock is only a barrier
					if err != nil {
						return
					}
					if _, err := far.Write(b[:n]); err != nil {
						return
					}
				}
			}()
		}
	}()
	t.Cleanup(func() { ln.Close() }) //nolint:errcheck // test cleanup
	return ln.Addr().String()
}
