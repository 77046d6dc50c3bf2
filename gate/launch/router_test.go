package launch

import (
	"net/netip"
	"testing"

	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/gate/wire"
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
