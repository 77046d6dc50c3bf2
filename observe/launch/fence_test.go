//go:build linux && (amd64 || arm64)

package launch

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/observe/wire"
)

// named is a server that answers each request with its name.
type named struct {
	address     string
	port        uint16
	connections atomic.Int32
}

func serveName(t *testing.T, name, network, address string) *named {
	t.Helper()
	ln := must(new(net.ListenConfig).Listen(t.Context(), network, address))
	s := &named{address: ln.Addr().String(), port: portOf(ln.Addr().String())}
	var tasks sync.WaitGroup
	t.Cleanup(func() { _ = ln.Close(); tasks.Wait() })
	tasks.Go(func() {
		for conn, err := ln.Accept(); err == nil; conn, err = ln.Accept() {
			s.connections.Add(1)
			_, _ = conn.Read(make([]byte, 99))
			_, _ = io.WriteString(conn, name)
			_ = conn.Close()
		}
	})
	return s
}

// asker prints the answer of each address. The addresses own and own.sock stand for its own listeners.
const asker = `import socket, sys
for address in sys.argv[1:]:
    host, _, port = address.partition(":")
    try:
        if address == "own":
            own = socket.create_server(("127.0.0.1", 0)); socket.create_connection(own.getsockname()); print("own")
        elif address.endswith("own.sock"):
            own = socket.create_server(address, family=socket.AF_UNIX); socket.socket(socket.AF_UNIX).connect(address); print("own")
        else:
            s = socket.create_connection((host, port)) if port else socket.socket(socket.AF_UNIX)
            port or s.connect(address)
            s.send(b"a request"); print(s.recv(99).decode() or "broken")
    except ConnectionRefusedError: print("refused")
    except ConnectionResetError: print("broken")
    except FileNotFoundError: print("missing")`

func askBehind(t *testing.T, f *Fence, o Options, started func(Process), addresses ...string) string {
	t.Helper()
	short.Skip(t)
	l := must(Open(t.Context(), wire.NoProtocol(), &url.URL{}, wire.Unwatched{}, nil))
	defer l.Close()
	var output bytes.Buffer
	l.Fence, o.Command, o.Output = f, append([]string{"python3", "-B", "-c", asker}, addresses...), &output
	if p := must(l.Start(t.Context(), o)); started != nil {
		started(p)
	}
	l.Flush()
	return strings.Join(strings.Fields(output.String()), " ")
}

func TestLeadsSpareTheUsersServer(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	users, ours := serveName(t, "user's", "tcp", "127.0.0.1:0"), serveName(t, "ours", "tcp", "127.0.0.1:0")
	socket := serveName(t, "user's", "unix", filepath.Join(t.TempDir(), fmt.Sprint(".s.PGSQL.", users.port)))
	f := &Fence{Closed: true}
	f.Lead(users.port, ours.port)
	f.Allow(users.address) // as for a probe's database
	addresses := []string{users.address, fmt.Sprint("localhost:", users.port), fmt.Sprint("redis.invalid:", users.port), socket.address}
	var moments []string
	note := func(m moment.Moment, data []byte) {
		if moments = append(moments, m.Verb+" "+m.Target+" "+string(data)); !f.Serves(m.Target) {
			t.Errorf("%s is not served", m.Target)
		}
	}
	if got := askBehind(t, f, Options{Change: note, Received: note}, nil, addresses...); got != "ours ours ours ours" {
		t.Errorf("the program got %q", got)
	}
	var want []string
	for _, target := range []string{users.address, users.address, users.address, socket.address} {
		want = append(want, "send "+target+" a request", "receive "+target+" ours")
	}
	if !slices.Equal(moments, want) {
		t.Errorf("moments %q, want %q", moments, want)
	}

	helper := tracer.Options{Command: append([]string{"python3", "-B", "-c", asker}, addresses...)}
	defer f.Guide(t.Context(), &helper)()
	var output bytes.Buffer
	h := must(StartHelper(helper, &output, nil))
	err := h.Wait(t.Context())
	if h.Close(); err != nil || output.String() != strings.Repeat("ours\n", 4) {
		t.Errorf("the helper got %q, %v", &output, err)
	}
	if n := users.connections.Load() + socket.connections.Load(); n != 0 || f.Refused() != nil {
		t.Errorf("the user's server got %d connections; refused: %q", n, f.Refused())
	}
}

func TestClosedFence(t *testing.T) {
	t.Parallel()
	dir := must(filepath.EvalSymlinks(t.TempDir()))
	users, socket := serveName(t, "user's", "tcp", "127.0.0.1:0"), serveName(t, "user's", "unix", dir+"/redis.sock")
	f := &Fence{Closed: true}
	got := askBehind(t, f, Options{}, nil, users.address, socket.address, dir+"/none.sock", "own", dir+"/own.sock")
	if got != "refused refused missing own own" || users.connections.Load()+socket.connections.Load() != 0 {
		t.Errorf("the program got %q", got)
	}
	if want := []string{socket.address, fmt.Sprint("localhost:", users.port)}; !slices.Equal(f.Refused(), want) {
		t.Errorf("refused %q, want %q", f.Refused(), want)
	}
	for _, address := range f.Refused() {
		f.Allow(address)
	}
	if got := askBehind(t, f, Options{}, nil, users.address, socket.address); got != "user's user's" || f.Serves(users.address) {
		t.Errorf("with a permission, the program got %q", got)
	}
}

func TestLedConnectionLosesItsAnswer(t *testing.T) {
	t.Parallel()
	users, ours := serveName(t, "user's", "tcp", "127.0.0.1:0"), serveName(t, "ours", "tcp", "127.0.0.1:0")
	f := new(Fence)
	f.Lead(users.port, ours.port)
	process := make(chan Process, 1)
	o := Options{Relay: []string{users.address}, Change: func(m moment.Moment, _ []byte) {
		if p, first := <-process; first && !p.(Spoiler).LoseAnswer(m.Thread) {
			t.Error("the connection is not relayed")
		}
	}}
	got := askBehind(t, f, o, func(p Process) { process <- p; close(process) }, users.address, users.address)
	if got != "broken ours" || users.connections.Load() != 0 {
		t.Errorf("the program got %q, and the user's server %d connections", got, users.connections.Load())
	}
}

func TestAllowedNames(t *testing.T) {
	t.Parallel()
	f := &Fence{Closed: true}
	to := tracer.Destination{Addr: must(net.ResolveTCPAddr("tcp", "192.0.2.1:5432")).AddrPort(), Host: "db.invalid"}
	if !f.bars(to) || !slices.Equal(f.Refused(), []string{"db.invalid:5432"}) {
		t.Errorf("refused %q", f.Refused())
	}
	if f.Allow("DB.invalid:5432"); f.bars(to) {
		t.Error("an allowed name is refused")
	}
}
