//go:build linux && (amd64 || arm64)

package launch

import (
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/internal/short"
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
