//go:build linux && (amd64 || arm64)

package tracer

import (
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
	"unicode/utf8"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/internal/short"
)

// The test binary plays a program if this variable names a part.
const envPart = "TRACER_PART"

func TestMain(m *testing.M) {
	switch os.Getenv(envPart) {
	case "":
		os.Exit(m.Run())
	case "go":
		must(must(net.Dial("tcp", "broker.invalid:5672")).Write([]byte("hello")))
		must(must(os.Create("out")).WriteString("order-1"))
	case "io_uring":
		var parameters [120]byte
		_, _, e := unix.Syscall(unix.SYS_IO_URING_SETUP, 1, uintptr(unsafe.Pointer(&parameters)), 0)
		os.Exit(int(e))
	case "hour":
		sleepInGo()
	case "faults":
		os.Exit(sufferFaults())
	}
}

// must ends a played program, which has no test to fail.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func self(t testing.TB) string {
	t.Helper()
	path, err := os.Executable()
	check(t, err)
	return path
}

// run runs a command to its end in a new folder, and returns its changes there.
func run(t *testing.T, o Options) (p *Process, changes []string) {
	t.Helper()
	if _, err := exec.LookPath(o.Command[0]); err != nil {
		t.Skipf("%s is not installed", o.Command[0])
	}
	dir, err := filepath.EvalSymlinks(t.TempDir())
	check(t, err)
	t.Chdir(dir)
	var mu sync.Mutex
	if o.Change == nil && o.Wrote == nil {
		o.Change = func(c Change) {
			mu.Lock()
			defer mu.Unlock()
			if name, inside := strings.CutPrefix(c.Target, dir+"/"); inside && !c.Provisional {
				changes = append(changes, strings.TrimSpace(c.Verb+" "+name+" "+c.Text))
			}
		}
	}
	o.Env, o.Greet = append(os.Environ(), o.Env...), func(Destination, []byte) bool { return true }
	p, err = Start(o)
	check(t, err)
	defer time.AfterFunc(2*time.Minute, p.Kill).Stop()
	<-p.Done()
	return p, changes
}

func TestChanges(t *testing.T) {
	_, got := run(t, Options{Command: []string{"sh", "-c", "echo first >a; echo second >a; : >>a; sync a; echo nothing | cat; mv a b; chmod 600 b; rm -f b c"}})
	if want := []string{"create a", "write a first", "truncate a", "write a second", "rename b", "mark b", "remove b"}; !slices.Equal(got, want) {
		t.Errorf("changes %q, want %q", got, want)
	}
}

func TestWakeUpOverTCPIsNoChange(t *testing.T) {
	const program = `import socket
listener = socket.create_server(("127.0.0.1", 0))
pair, other = (socket.create_connection(listener.getsockname()) for _ in range(2))
pair.send(b"X"), pair.send(b"order-1"), other.send(b"Y")`
	var sent []string
	run(t, Options{Command: []string{"python3", "-c", program}, Route: func(Destination) Route { return Route{} }, Change: func(c Change) {
		if c.Verb == "send" && strings.HasPrefix(c.Target, "127.0.0.1:") {
			sent = append(sent, string(c.Data))
		}
	}})
	if want := []string{"order-1", "Y"}; !slices.Equal(sent, want) {
		t.Errorf("the changes are %q, want %q", sent, want)
	}
}

// Each runtime connects to a name that no DNS server knows, and then writes a file.
func TestRuntimes(t *testing.T) {
	short.Skip(t)
	java := filepath.Join(t.TempDir(), "Main.java")
	check(t, os.WriteFile(java, []byte(`class Main { public static void main(String[] a) throws Exception {
		new java.net.Socket("broker.invalid", 5672).getOutputStream().write("hello".getBytes());
		java.nio.file.Files.writeString(java.nio.file.Path.of("out"), "order-1"); } }`), 0o666))
	musl := filepath.Join(t.TempDir(), "musl")
	compile := exec.CommandContext(t.Context(), "musl-gcc", "-static", "-o", musl, "-x", "c", "-include", "netdb.h", "-include", "unistd.h", "-include", "fcntl.h", "-")
	compile.Stdin = strings.NewReader(`int main() { struct addrinfo *a; getaddrinfo("broker.invalid", "5672", 0, &a);
		int s = socket(a->ai_family, SOCK_STREAM, 0); connect(s, a->ai_addr, a->ai_addrlen); write(s, "hello", 5);
		write(creat("out", 0666), "order-1", 7); }`)
	if out, err := compile.CombinedOutput(); err != nil {
		t.Fatalf("compile with musl-tools: %v\n%s", err, out)
	}
	for name, command := range map[string][]string{
		"musl":   {musl},
		"go":     {self(t)},
		"jvm":    {"java", java},
		"node":   {"node", "-e", `net.connect(5672, "broker.invalid").end("hello", () => fs.writeFile("out", "order-1", () => process.exit()))`},
		"python": {"python3", "-c", `import socket; socket.create_connection(("broker.invalid", 5672)).send(b"hello"); open("out", "w").write("order-1")`},
		"bash":   {"bash", "-c", "printf hello >/dev/tcp/broker.invalid/5672 && (printf order-1 >out)"},
	} {
		t.Run(name, func(t *testing.T) {
			proxy, err := net.Listen("tcp", "127.0.0.1:0")
			check(t, err)
			defer proxy.Close()
			_, got := run(t, Options{Command: command, Env: []string{envPart + "=go", "UV_USE_IO_URING=1"},
				Route: func(Destination) Route { return Route{To: netip.MustParseAddrPort(proxy.Addr().String())} }})
			if want := []string{"create out", "write out order-1"}; !slices.Equal(got, want) {
				t.Fatalf("changes %q, want %q", got, want)
			}
			conn, err := proxy.Accept()
			check(t, err)
			defer conn.Close()
			if sent, err := io.ReadAll(conn); err != nil || string(sent) != "hello" {
				t.Errorf("the proxy got %q, %v", sent, err)
			}
		})
	}
}

func TestSQLiteCommits(t *testing.T) {
	for _, mode := range []string{"DELETE", "TRUNCATE", "PERSIST", "WAL"} {
		_, got := run(t, Options{Command: []string{"python3", "-c", `import os, sqlite3
db = sqlite3.connect("a.db"); db.execute("PRAGMA journal_mode=` + mode + `"); db.execute("CREATE TABLE t (id)")
os.mkdir("begin")
for rows in 1, 5000:
    with db: db.executemany("INSERT INTO t VALUES (?)", [[i] for i in range(rows)])
os._exit(0)`}})
		if got = got[slices.Index(got, "create begin")+1:]; !slices.Equal(got, []string{"write a.db COMMIT", "write a.db COMMIT"}) {
			t.Errorf("%s: %q", mode, got)
		}
	}
}

func TestOnlyTheWritingThreadIsHeld(t *testing.T) {
	var meeting sync.WaitGroup
	meeting.Add(2)
	p, _ := run(t, Options{Command: []string{"sh", "-c", ": >a & : >b; wait"}, Change: func(Change) {
		meeting.Done()
		meeting.Wait()
	}})
	if _, signal := p.Exit(); signal != 0 || !p.Forked(time.Time{}) {
		t.Errorf("signal %v, forked %v", signal, p.Forked(time.Time{}))
	}
}

func TestWroteComesAfterTheCallAndCountsFsync(t *testing.T) {
	var sizes []int64
	run(t, Options{Command: []string{"sh", "-c", "echo abc >a; sync a; : >>a"}, Wrote: func() {
		info, err := os.Stat("a")
		if err != nil { // not check: the tracer's goroutine must go on
			t.Error(err)
			return
		}
		sizes = append(sizes, info.Size())
	}})
	if want := []int64{0, 4, 4, 4}; !slices.Equal(sizes, want) {
		t.Errorf("sizes %v, want %v", sizes, want)
	}
}

func TestIOUringIsMissing(t *testing.T) {
	p, _ := run(t, Options{Command: []string{self(t)}, Env: []string{envPart + "=io_uring"}})
	if code, _ := p.Exit(); code != int(unix.ENOSYS) {
		t.Errorf("io_uring_setup returned %v", unix.Errno(code))
	}
}

func TestSetuid(t *testing.T) {
	p, _ := run(t, Options{Command: []string{"su", "--version"}})
	if os.Geteuid() != 0 {
		if err := p.Refused(); err == nil || !strings.Contains(err.Error(), "sudo -E mqlab") {
			t.Errorf("refusal: %v", err)
		}
		return
	}
	if err := p.Refused(); err != nil {
		t.Errorf("root was refused: %v", err)
	}
	const nobody = 65534
	again := exec.CommandContext(t.Context(), "/proc/self/exe", "-test.run=^(TestSetuid|TestChanges|TestSkipWhileHeld)$")
	again.Dir, again.Env = "/", []string{"PATH=/usr/bin:/bin"}
	again.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	if out, err := again.CombinedOutput(); err != nil {
		t.Errorf("as an ordinary user: %v\n%s", err, out)
	}
}

func TestReadable(t *testing.T) {
	for data, want := range map[string]string{
		"Q\x00\x00\x00\x0bCOMMIT\x00": "COMMIT", "p\x00\x00\x00\x0bsecret\x00": "login", "*2\r\n$4\r\nAUTH\r\n$6\r\nsecret\r\n": "login",
		"*3\r\n$3\r\nSET\r\n$6\r\nseen:1\r\n$1\r\n1\r\n": "SET seen:1", "\x07\x00\x00\x00\x03COMMIT": "COMMIT", "\x17\x03\x03\x00\x02\x99\xf0": "",
		"POST /pay?key=secret HTTP/1.1\r\nAuthorization: Bearer a-very-long-secret-token\r\n": "POST /pay",
	} {
		if got := readable([]byte(data)); got != want {
			t.Errorf("%q reads %q, want %q", data, got, want)
		}
	}
}

// A program can send any bytes to a server, or to the DNS server of this package.
func FuzzSentBytes(f *testing.F) {
	question := []byte("\x00\x01\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00\x06broker\x07invalid\x00\x00\x01\x00\x01")
	for n := range len(question) + 1 {
		f.Add(question[:n])
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if text := readable(data); !utf8.ValidString(text) {
			t.Errorf("%q reads %q", data, text)
		}
		if q, ok := parseQuery(data); ok {
			if again, _ := parseQuery(q.answer(netip.MustParseAddr("127.84.0.1"))); again != q {
				t.Errorf("the answer is about %q, not %q", again.host(), q.host())
			}
		}
	})
}

func TestUnusualChanges(t *testing.T) {
	_, got := run(t, Options{Command: []string{"python3", "-c", `import contextlib, ctypes, fcntl, os, struct
libc = ctypes.CDLL(None); a = os.open("a", os.O_RDWR | os.O_CREAT)
os.posix_fallocate(a, 0, 9); os.posix_fallocate(a, 0, 5); os.fchmod(a, 0o600); os.mkfifo("b")
with contextlib.suppress(OSError): os.removexattr("b", "user.done")
with contextlib.suppress(OSError): fcntl.ioctl(a, 0x40049409, a)
context, data = ctypes.c_ulong(), ctypes.create_string_buffer(b"order-1"); libc.syscall(` + fmt.Sprint(unix.SYS_IO_SETUP) + `, 1, ctypes.byref(context))
iocb = ctypes.create_string_buffer(struct.pack("16xH2xIQQ24x", 1, a, ctypes.addressof(data), 7))
libc.syscall(` + fmt.Sprint(unix.SYS_IO_SUBMIT) + `, context, 1, (ctypes.c_void_p * 1)(ctypes.addressof(iocb)))`}})
	want := []string{"create a", "truncate a", "mark a", "create b", "mark b", "write a", "write a order-1"}
	if !slices.Equal(got, want) {
		t.Errorf("changes %q, want %q", got, want)
	}
}

func TestMapped(t *testing.T) {
	p, _ := run(t, Options{Command: []string{"python3", "-c", `import ctypes, os
libc = ctypes.CDLL(None); libc.mmap.restype = ctypes.c_void_p
def mapped(name, protection):
    f = os.open(name, os.O_RDWR | os.O_CREAT); os.ftruncate(f, 9)
    return ctypes.c_void_p(libc.mmap(None, 9, protection, 1, f, 0))
mapped("read", 1); mapped("removed", 3); os.unlink("removed"); libc.mprotect(mapped("unprotected", 1), 9, 3)`}})
	if got := p.Mapped(); len(got) != 1 || filepath.Base(got[0]) != "unprotected" {
		t.Errorf("mapped files: %q", got)
	}
}

// The kernel reports the stops of the youngest processes first, and here one of them is always waiting.
func TestBusyProcessesStarveNoOther(t *testing.T) {
	const program = `import mmap, os
calls, null = memoryview(mmap.mmap(-1, 8 * 32)).cast("q"), os.open(os.devnull, os.O_WRONLY)
for me in range(len(calls)):
    if os.fork() == 0:
        while not calls[-1] and me < len(calls) - 1: os.sched_yield()
        while min(calls) < 20 and max(calls) < 5000: calls[me] += os.write(null, b"x")
        os._exit(0)
for _ in calls: os.wait()
open("fewest", "w").write("%d calls" % min(20, *calls))`
	_, got := run(t, Options{Command: []string{"python3", "-c", program}})
	if want := "write fewest 20 calls"; !slices.Contains(got, want) {
		t.Errorf("the changes are %q, want %q", got, want)
	}
}
