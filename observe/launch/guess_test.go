//go:build linux && (amd64 || arm64)

package launch

import (
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/tracer"
)

func TestOnlyAPortWithoutAServerIsGuessed(t *testing.T) {
	t.Parallel()
	database, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = database.Close() })
	const closed, probed = 1, 2
	r, got := testRouter(), []uint16(nil)
	r.answers, r.Guessed = new(Launcher).answers, func(port uint16) { got = append(got, port) }
	r.Spare(loopback(probed).String())
	for _, address := range []netip.AddrPort{netip.MustParseAddrPort(database.Addr().String()), loopback(closed), loopback(probed)} {
		r.route(tracer.Destination{Addr: address})
	}
	if !r.Guess() || r.Guess() || !slices.Equal(got, []uint16{closed}) {
		t.Errorf("the guessed ports are %v", got)
	}
}

// Many event loops build a socket pair from a listener that accepts one connection and then closes.
func TestGuessLeavesTheProgramsOwnPortAlone(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	const program = `import socket
with socket.create_server(("127.0.0.1", 0)) as listener: socket.create_connection(listener.getsockname())
print("paired")`
	l := testLauncher(t)
	l.Fence = new(Fence)
	var output strings.Builder
	must(l.Start(t.Context(), Options{Command: []string{"python3", "-B", "-c", program}, Output: &output}))
	l.Flush()
	if guessed := l.Guess(); guessed || strings.TrimSpace(output.String()) != "paired" {
		t.Errorf("Guess() = %t after the output %q", guessed, output.String())
	}
}

func TestWrongGuessIsTakenBack(t *testing.T) {
	r := testRouter()
	r.answers = func(tracer.Destination) bool { return false }
	logs, metrics := tracer.Destination{Addr: loopback(4560)}, tracer.Destination{Addr: loopback(4561)}
	for _, to := range []tracer.Destination{logs, metrics} {
		r.route(to)
		if !r.Guess() || !r.route(to).To.IsValid() {
			t.Fatalf("%s was not tried", to.Addr)
		}
	}
	r.route(tracer.Destination{Addr: loopback(uint16(r.protocol.Port))})
	if r.route(logs).To.IsValid() || r.Guess() {
		t.Error("a closed port still leads to the proxy after the program has found its broker")
	}
}

// oneRoute is a sandbox without databases that has the same route for every address.
type oneRoute struct {
	Sandbox
	route tracer.Route
}

func (s *oneRoute) Route(string, uint16) tracer.Route { return s.route }
func (*oneRoute) Serves(string) bool                  { return false }

// A database's client may take seconds between its connect and its first bytes.
func TestGuessWaitsUntilTheSandboxRefusesAPort(t *testing.T) {
	t.Parallel()
	sandbox := &oneRoute{route: tracer.Route{To: loopback(2)}}
	l := testLauncher(t)
	l.Fence = &Fence{Closed: true, Sandbox: sandbox}
	l.route(tracer.Destination{Addr: loopback(1)})
	if l.Guess() {
		t.Fatal("a port was guessed before its client had spoken")
	}
	sandbox.route = tracer.Route{Refuse: true}
	if !l.Guess() {
		t.Error("a refused port was not guessed")
	}
}
