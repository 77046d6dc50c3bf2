//go:build linux && (amd64 || arm64)

package tracer

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// sufferFaults prints the error of each call that the tracer skips or replaces.
func sufferFaults() int {
	report := func(_ any, err error) {
		for errors.Unwrap(err) != nil {
			err = errors.Unwrap(err)
		}
		fmt.Println(err)
	}
	file, refused, server := must(os.Create("out")), os.Args[1], os.Args[2]
	report(file.WriteString("failing"))
	report(file.WriteString("order-1"))
	report(nil, os.Mkdir("failing", 0o777))
	report(net.Dial("tcp", refused))
	report(must(net.Dial("tcp", server)).Write([]byte("forbidden")))
	report(must(net.Dial("tcp", server)).Write([]byte("failing")))
	report(must(net.Dial("unix", "/no/such/socket/for/a/database")).Write([]byte("relayed")))
	return 0
}

func listen(t *testing.T, network, address string) net.Listener {
	t.Helper()
	l, err := net.Listen(network, address)
	check(t, err)
	t.Cleanup(func() { l.Close() })
	return l
}

// received returns everything that the next client sends.
func received(t *testing.T, l net.Listener) string {
	t.Helper()
	conn, err := l.Accept()
	check(t, err)
	defer conn.Close()
	sent, err := io.ReadAll(conn)
	check(t, err)
	return string(sent)
}

// Only these faults and a relay write to a thread's registers, which differ between architectures.
func TestFaultsHaveNoEffect(t *testing.T) {
	refused, server := listen(t, "tcp", "127.0.0.1:0").Addr().String(), listen(t, "tcp", "127.0.0.1:0")
	relay := listen(t, "unix", "")
	t.Chdir(t.TempDir())
	r, w, err := os.Pipe()
	check(t, err)
	defer r.Close()
	var p *Process
	started := make(chan struct{})
	p, err = Start(Options{Command: []string{self(t), refused, server.Addr().String()},
		Env: []string{envPart + "=faults"}, Output: w,
		Route: func(d Destination) Route { return Route{Refuse: d.Addr.String() == refused} },
		Greet: func(_ Destination, data []byte) bool { return string(data) != "forbidden" },
		Relay: func(server string) string { return map[bool]string{true: relay.Addr().String()}[server[0] == '/'] },
		Change: func(c Change) {
			if <-started; c.Text == "failing" || strings.HasSuffix(c.Target, "/failing") {
				p.Fail(c.Thread)
			}
		}})
	check(t, err)
	close(started)
	defer time.AfterFunc(2*time.Minute, p.Kill).Stop()
	w.Close()
	const failed, reset = "input/output error\n", "connection reset by peer\n"
	want := failed + "<nil>\n" + failed + "connection refused\n" + reset + reset + "<nil>\n"
	if got, err := io.ReadAll(r); err != nil || string(got) != want {
		t.Fatalf("errors:\n%s\nwant:\n%s%v", got, want, err)
	}
	<-p.Done()
	written, _ := os.ReadFile("out")
	if _, err := os.Stat("failing"); err == nil || string(written) != "order-1" {
		t.Errorf("a failed call had an effect: %v, %q", err, written)
	}
	if sent := received(t, server) + received(t, server); sent != "" {
		t.Errorf("the server got %q", sent)
	}
	if sent := received(t, relay); sent != "relayed" {
		t.Errorf("the relay got %q", sent)
	}
}

// The C library makes other calls for these functions on amd64 than on arm64.
func TestFileCallsOfTheCLibrary(t *testing.T) {
	command := []string{"python3", "-BISc", `import ctypes; c = ctypes.CDLL(None)
c.mkdir(b"d", 0o777); c.creat(b"d/a", 0o666); c.link(b"d/a", b"b"); c.symlink(b"b", b"c"); c.chmod(b"b", 0o600)
c.rename(b"b", b"e"); c.unlink(b"d/a"); c.rmdir(b"d")`}
	_, got := run(t, Options{Command: command})
	want := []string{"create d", "create d/a", "create b", "create c", "mark b", "rename e", "remove d/a", "remove d"}
	if !slices.Equal(got, want) {
		t.Errorf("changes %q, want %q", got, want)
	}
	writes := 0
	run(t, Options{Command: command, Wrote: func() {
		if _, err := os.Stat("d"); writes > 0 || err == nil { // python3 may be a script that writes, too
			writes++
		}
	}})
	if writes != 6 {
		t.Errorf("%d writes, want 6", writes)
	}
}

func TestFastOpenIsMissing(t *testing.T) {
	port := listen(t, "tcp", "127.0.0.1:0").Addr().(*net.TCPAddr).Port
	p, _ := run(t, Options{Command: []string{"python3", "-ISc", fmt.Sprintf(`import errno, socket
to, fast, missing = ("127.0.0.1", %d), socket.MSG_FASTOPEN, 0
for send in lambda s: s.sendto(b"AMQP", fast, to), lambda s: s.sendmsg([b"AMQP"], [], fast, to):
    try: send(socket.socket())
    except OSError as e: missing += e.errno == errno.EOPNOTSUPP
raise SystemExit(missing)`, port)}})
	if missing, _ := p.Exit(); missing != 2 {
		t.Errorf("%d of 2 calls were refused", missing)
	}
}

func TestAlarmInterruptsAHeldWriteOnce(t *testing.T) {
	server := listen(t, "tcp", "127.0.0.1:0")
	t.Chdir(t.TempDir())
	o := python(`import os, signal, socket, sys
def expire(*_): raise TimeoutError
signal.signal(signal.SIGALRM, expire)
s = socket.create_connection(("127.0.0.1", sys.argv[1]))
for write in lambda: os.mkdir("stalled"), lambda: s.send(b"stalled"):
    try: signal.alarm(3600); write()
    except TimeoutError: print("timed out")
signal.raise_signal(signal.SIGALRM) # as the kernel does when the hour is over
signal.setitimer(signal.ITIMER_REAL, 3600); os.mkdir("guarded")
signal.alarm(0); os.mkdir("cancelled")
signal.setitimer(signal.ITIMER_REAL, 3600, 3600); os.mkdir("periodic")
print(sorted(os.listdir()))`, strconv.Itoa(server.Addr().(*net.TCPAddr).Port))
	var r *rider
	var alarmed []string
	started := make(chan struct{})
	o.Change = func(c Change) {
		<-started
		name := cmp.Or(c.Text, filepath.Base(c.Target))
		if c.Alarmed {
			alarmed = append(alarmed, name)
		}
		if name == "stalled" {
			r.Alarm(c.Thread)
		}
	}
	r = ride(t, o)
	close(started)
	r.expect("timed out")
	r.expect("timed out")
	r.expect("['cancelled', 'guarded', 'periodic']")
	<-r.Done()
	if want := []string{"stalled", "stalled", "guarded"}; !slices.Equal(alarmed, want) {
		t.Errorf("the alarmed changes are %q, want %q", alarmed, want)
	}
	if sent := received(t, server); sent != "" {
		t.Errorf("the server got %q", sent)
	}
}
