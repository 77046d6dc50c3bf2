//go:build linux && (amd64 || arm64)

package launch

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func testLauncher(t *testing.T) *Launcher {
	t.Helper()
	p := wire.Protocol{Port: 5672, Schemes: []string{"amqp"}, Names: []string{"AMQP"},
		Greets: func([]byte) bool { return false }}
	l := must(Open(t.Context(), p, &url.URL{Host: "127.0.0.1:1"}, wire.Unwatched{}, nil))
	t.Cleanup(l.Close)
	return l
}

// relayed runs a Python program whose connections to a server are relayed, and returns the output.
func relayed(t *testing.T, server, program string, change func(p Process, m moment.Moment)) string {
	t.Helper()
	short.Skip(t)
	l, started := testLauncher(t), make(chan struct{})
	var p Process
	var output bytes.Buffer
	p = must(l.Start(t.Context(), Options{Command: []string{"python3", "-B", "-c", program, server}, Output: &output,
		Relay: []string{server}, Change: func(m moment.Moment, _ []byte) {
			<-started
			if m.Verb == "send" && m.Target != server {
				t.Errorf("the target is %s, not %s", m.Target, server)
			}
			change(p, m)
		}}))
	close(started)
	l.Flush()
	return strings.TrimSpace(output.String())
}

func TestSpoiledRequests(t *testing.T) {
	t.Parallel()
	const program = `import http.client, sys
c = http.client.HTTPConnection(sys.argv[1])
for n in "123":
    try:
        c.request("POST", "/" + n, iter([b"order-", n.encode()]), {"Expect": "100-continue"})
        r = c.getresponse(); r.read(); print(r.status)
    except ConnectionResetError:
        c.close(); print("reset")`
	for name, c := range map[string]struct {
		spoil  func(Spoiler, int) bool
		output string
		served []string
	}{
		"lost answer": {Spoiler.LoseAnswer, "200\nreset\n200", []string{"order-1", "order-2", "order-3"}},
		"503":         {Spoiler.Unavailable, "200\n503\n200", []string{"order-1", "order-3"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var mu sync.Mutex
			var served []string
			server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				mu.Lock()
				defer mu.Unlock()
				served = append(served, string(body))
			}))
			output := relayed(t, server.Listener.Addr().String(), program, func(p Process, m moment.Moment) {
				if m.Text == "POST /2" && !c.spoil(p.(Spoiler), m.Thread) {
					t.Error("the connection is not relayed")
				}
			})
			server.Close()
			if output != c.output || !slices.Equal(served, c.served) {
				t.Errorf("the program got %q, and the server %q", output, served)
			}
		})
	}
}

func TestRelayIsTransparent(t *testing.T) {
	t.Parallel()
	const program = `import os, socket, sys
def connect():
    host, _, port = sys.argv[1].partition(":")
    s = socket.socket(socket.AF_INET if port else socket.AF_UNIX)
    s.connect((host, int(port)) if port else host)
    return s
s = connect(); s.send(b"first"); s.shutdown(socket.SHUT_WR); print(s.makefile().read(), flush=True)
s = connect(); s.send(b"doomed"); s.shutdown(socket.SHUT_WR)
try: assert s.recv(9) == b""
except ConnectionResetError: pass
connect().send(b"last"); os.kill(os.getpid(), 9)`
	for network, address := range map[string]string{"tcp": "127.0.0.1:0", "unix": filepath.Join(t.TempDir(), "s")} {
		ln := must(net.Listen(network, address))
		var got []string
		var server sync.WaitGroup
		server.Go(func() {
			for range 3 {
				c := must(ln.Accept())
				got = append(got, string(must(io.ReadAll(c))))
				_, _ = c.Write([]byte("answer"))
				_ = c.Close()
			}
		})
		output := relayed(t, ln.Addr().String(), program, func(p Process, m moment.Moment) {
			if s := p.(Spoiler); m.Text == "doomed" && (s.Unavailable(m.Thread) || !s.LoseAnswer(m.Thread)) {
				t.Errorf("%s: the connection is not relayed, or counts as HTTP", network)
			}
		})
		server.Wait()
		_ = ln.Close()
		if output != "answer" || !slices.Equal(got, []string{"first", "doomed", "last"}) {
			t.Errorf("%s: the program got %q, and the server %q", network, output, got)
		}
		if output := relayed(t, ln.Addr().String(), program, nil); !strings.Contains(output, "[Errno") {
			t.Errorf("%s: without a server the program says %q", network, output)
		}
	}
}

func TestSecondInstanceGetsAnotherPort(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	const program = `import signal, socket, sys
port = int(sys.argv[1]); s = socket.create_server(("127.0.0.1", port))
c = socket.create_connection(("127.0.0.1", port)); s.accept()
print(int(s.getsockname()[1] == port), end="", flush=True); signal.pause()`
	free := must(process.FreePorts(1))[0]
	l := testLauncher(t)
	start := func(want string) Process {
		r, w := io.Pipe()
		defer r.Close() //nolint:errcheck // never fails
		command := []string{"python3", "-c", program, fmt.Sprint(free)}
		p := must(l.Start(t.Context(), Options{Command: command, Output: w}))
		b := make([]byte, 1000)
		if got := string(b[:must(r.Read(b))]); got != want {
			t.Errorf("the instance has its own port: %q, want %s", got, want)
		}
		return p
	}
	first := start("1")
	start("0")
	first.Kill()
	<-first.Done()
	start("1")
}
