package launch

import (
	"errors"
	"net"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/wire"
)

// Another test has the usual port for a moment, and the program knows no other.
func TestPortThatIsTakenForAMoment(t *testing.T) {
	check := checkTracer
	checkTracer = func() error { return errors.ErrUnsupported }
	t.Cleanup(func() { checkTracer = check })
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	port := ln.Addr().(*net.TCPAddr).Port
	time.AfterFunc(100*time.Millisecond, func() { ln.Close() }) //nolint:errcheck // it is the test's
	address, err := brokers.ParseAddress("none://127.0.0.1:1")
	if err != nil {
		t.Fatal(err)
	}
	l, err := OpenFor(t.Context(), nil, wire.Protocol{Port: port, Schemes: []string{"none"}, Names: []string{"NONESUCH"}}, address.URL(), wire.Unwatched{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if got := l.Port(); got != port {
		t.Errorf("the proxy has port %d, want %d", got, port)
	}
}
