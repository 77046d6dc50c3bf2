package launch

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/observe/wire"
)

func testRouter() *router {
	return newRouter(wire.Protocol{Port: 5672, Secure: 5671, Beside: []int{15672},
		Greets:     func(first []byte) bool { return string(first) == "AMQP" },
		Unfollowed: func(_ int, first []byte) bool { return string(first) == "gRPC" },
	}, func() []int { return []int{7000, 7001} })
}

func at(port uint16) tracer.Destination {
	return tracer.Destination{Addr: netip.AddrPortFrom(netip.MustParseAddr("192.0.2.1"), port)}
}

func TestRouter(t *testing.T) {
	t.Parallel()
	r := testRouter()
	if !r.greet(at(5673), []byte("A")) || r.greet(at(5673), []byte("AMQP")) || !r.greet(at(5432), []byte("SELECT")) {
		t.Error("only the broker's greeting must be refused")
	}
	first, second := netip.MustParseAddrPort("127.0.0.1:7000"), netip.MustParseAddrPort("127.0.0.1:7001")
	for port, want := range map[uint16]tracer.Route{5672: {To: first}, 5671: {To: first}, 5673: {To: first}, 7001: {To: second}, 15672: {Refuse: true}, 5432: {}} {
		if got := r.route(at(port)); got != want {
			t.Errorf("port %d: %v, want %v", port, got, want)
		}
	}
}

func TestSecondProtocolCountsOnlyBeforeTheBrokerIsFound(t *testing.T) {
	t.Parallel()
	r := testRouter()
	if r.greet(at(8081), []byte("gRPC")) || !r.route(at(8081)).To.IsValid() {
		t.Error("the connection does not lead to the proxy")
	}
	if !r.greet(at(9000), []byte("gRPC")) {
		t.Error("a connection to another service was refused")
	}
}

func TestForeignBrokersAreRefused(t *testing.T) {
	t.Parallel()
	kafka := wire.Protocol{Port: 9092, Greets: func(first []byte) bool { return string(first) == "kafka" }}
	p := testRouter().protocol
	p.Others, p.Allowed = []wire.Protocol{kafka}, []int{8883, 2000}
	r := newRouter(p, func() []int { return []int{7000} })
	for port, want := range map[uint16]bool{1883: true, 61613: true, 61614: true, 15674: true, 9092: true, 8883: false} {
		if got := r.route(at(port)).Refuse; got != want {
			t.Errorf("port %d: refused %v", port, got)
		}
	}
	const upgrade = "GET /ws HTTP/1.1\r\nUpgrade: websocket\r\nSec-WebSocket-Protocol: "
	port := uint16(3000)
	for first, want := range map[string]bool{
		"\x10\x0c\x00\x04MQTT\x04": true, "\x10\x8c\x01\x00\x06MQIsdp": true, "CONNECT\naccept-version:1.2": true,
		"STOMP\r\nhost:/": true, upgrade + "v12.stomp\r\n": true, upgrade + "mqtt\r\n": true, "kafka": true,
		"CONNECT db:443 HTTP/1.1\r\n": false, upgrade + "graphql-ws\r\nCookie: mqtt\r\n": false,
	} {
		port++
		if got := !r.greet(at(port), []byte(first)); got != want || slices.Contains(r.Foreign(), port) != want {
			t.Errorf("%q: refused %v, foreign ports %v", first, got, r.Foreign())
		}
		if !r.greet(at(2000), []byte(first)) {
			t.Errorf("%q was refused on an allowed port", first)
		}
	}
}

func TestTheUsedPortIsWhereTheProgramHasFoundItsBroker(t *testing.T) {
	t.Parallel()
	r, told := testRouter(), testRouter()
	r.greet(at(25672), []byte("AMQP"))
	r.route(at(25672))
	told.route(at(7000))
	if r.UsedPort() != 25672 || told.UsedPort() != 0 {
		t.Errorf("got %d, and %d for a program that was given the proxy's address", r.UsedPort(), told.UsedPort())
	}
}
