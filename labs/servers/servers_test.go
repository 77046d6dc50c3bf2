package servers

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/labs"
)

// start returns a group with a server that is a child of its shell.
func start(t *testing.T) *Group {
	t.Helper()
	free, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	port := free.Addr().(*net.TCPAddr).Port
	_ = free.Close()
	g := new(Group)
	t.Cleanup(g.Stop)
	server := fmt.Sprintf("%d: python3 -m http.server --bind 127.0.0.1 %[1]d; true", port)
	if err := g.Start(t.Context(), &labs.Test{Servers: []string{server}}, time.Minute); err != nil {
		t.Fatal(err)
	}
	return g
}

// The kernel closes the leash when mqlab is killed.
func TestServerEndsWithItsLeashAndIsMissed(t *testing.T) {
	g := start(t)
	if err := g.Check(t.Context()); err != nil {
		t.Fatal(err)
	}
	_ = g.servers[0].leash.Close()
	for end := time.Now().Add(time.Minute); g.Check(t.Context()) == nil && time.Now().Before(end); {
		time.Sleep(pollEvery)
	}
	if err := g.Check(t.Context()); err == nil || !strings.Contains(err.Error(), "has gone away") {
		t.Errorf("the check returns %v", err)
	}
}
