package pulsar

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
	"github.com/mqlab/mqlab/internal/short"
)

func TestCloseTwice(t *testing.T) {
	s := open(t, standin.Options{})
	r := dial(t, s)
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	r.ended()
}

func TestToken(t *testing.T) {
	s := open(t, standin.Options{Password: "secret"})
	for _, b := range []wire.Body{
		wire.Body(nil).Text(1, "x"),
		wire.Body(nil).Text(1, "x").Text(3, "secre").Text(5, "token"),
		wire.Body(nil).Text(1, "x").Text(3, "secret").Text(5, "basic"),
	} {
		r := dial(t, s)
		r.send(wire.Connect, b, nil)
		r.refused("a wrong token", ^uint64(0), codeAuthentication)
		r.ended()
	}
	r := dial(t, s)
	if status, _ := r.ask(http.MethodGet, "namespaces/public/default"); status != http.StatusUnauthorized {
		t.Errorf("without a token: HTTP %d", status)
	}
	r.send(wire.Connect, wire.Body(nil).Text(1, "x").Text(3, "secret").Text(5, "token"), nil)
	if c := r.next(); c.Kind != wire.Connected {
		t.Errorf("the right token: command %d", c.Kind)
	}
}

func TestNoise(t *testing.T) {
	s := open(t, standin.Options{})
	for name, noise := range map[string]string{
		"http":            "GET / HTTP/1.1\r\nHost: x\r\n\r\n",
		"ping first":      string(wire.Append(nil, wire.Ping, nil, nil)),
		"short frame":     "\x00\x00\x00\x03\x00\x00\x00\x00",
		"long command":    "\x00\x00\x00\x08\x00\x00\x00\x09aaaa",
		"no protobuf":     "\x00\x00\x00\x08\x00\x00\x00\x04\xff\xff\xff\xff",
		"unknown":         string(wire.Append(wire.Append(nil, wire.Connect, nil, nil), 60, nil, nil)),
		"unknown command": string(wire.Append(wire.Append(nil, wire.Connect, nil, nil), 4000, nil, nil)),
	} {
		r := dial(t, s)
		if _, err := r.nc.Write([]byte(noise)); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		r.ended()
	}
}

// A silent client is disconnected and its resources are released.
func TestSilentClient(t *testing.T) {
	short.Skip(t)
	r := enter(t)
	r.send(wire.Subscribe, subscribeBody(1, 1, exclusive), nil)
	r.next()
	start := time.Now()
	r.ended()
	if took := time.Since(start); took < keepAlive {
		t.Errorf("cut after %v", took)
	}
	for {
		_, stats := r.ask(http.MethodGet, "persistent/public/default/t/stats")
		if strings.Contains(stats, `"consumers":[]`) {
			return
		}
		if time.Since(start) > 10*time.Second {
			t.Fatal(stats)
		}
	}
}

func TestBrokenChecksum(t *testing.T) {
	r := enter(t)
	r.send(wire.Producer, producerBody(1, 1), nil)
	r.next()
	m := message(meta())
	m[len(m)-1] = 'y'
	r.send(wire.Send, wire.Body(nil).Number(1, 1).Number(2, 0), m)
	if c := r.next(); c.Kind != wire.SendError || c.Number(3, 0) != codeChecksum {
		t.Errorf("got %+v", c)
	}
}

func TestProducerNames(t *testing.T) {
	r := enter(t)
	r.send(wire.Producer, producerBody(1, 1).Text(4, "p"), nil)
	if c := r.next(); c.Kind != wire.ProducerSuccess || c.Text(2) != "p" {
		t.Fatalf("got %+v", c)
	}
	r.send(wire.Producer, producerBody(2, 2).Text(4, "p"), nil)
	r.refused("the same name", 2, codeProducerBusy)
	r.send(wire.CloseProducer, wire.Body(nil).Number(1, 1).Number(2, 3), nil)
	r.next()
	r.send(wire.Producer, producerBody(2, 4).Text(4, "p"), nil)
	if c := r.next(); c.Kind != wire.ProducerSuccess {
		t.Errorf("the name was not free again: %+v", c)
	}
}
