package launch

import (
	"net/netip"
	"testing"

	"mqlab/gate/tracer"
	"mqlab/gate/wire"
)

func TestRouter(t *testing.T) {
	t.Parallel()
	r := newRouter(wire.Protocol{Port: 5672, Secure: 5671, Beside: []int{15672}, Greeting: "AMQP"}, 7000)
	at := func(port uint16) tracer.Destination {
		return tracer.Destination{Addr: netip.AddrPortFrom(netip.MustParseAddr("192.0.2.1"), port)}
	}
	if r.greet(at(5673), []byte("A")) || !r.greet(at(5432), []byte("SELECT")) {
		t.Error("only the beginning of the broker's greeting must be refused")
	}
	for port, want := range map[uint16]tracer.Route{5672: {To: r.proxy}, 5671: {To: r.proxy}, 5673: {To: r.proxy}, 15672: {Refuse: true}, 5432: {}} {
		if got := r.route(at(port)); got != want {
			t.Errorf("port %d: %v, want %v", port, got, want)
		}
	}
}
