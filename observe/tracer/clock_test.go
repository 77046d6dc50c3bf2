//go:build linux && (amd64 || arm64)

package tracer

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/mqlab/mqlab/internal/short"
)

// rider is a program on a clock.
type rider struct {
	*Process
	t     *testing.T
	clock *Clock
	lines chan string
}

// testTimeout bounds each wait of a test. An emulated machine is slow.
const testTimeout = 3 * time.Minute

func ride(t *testing.T, o Options) *rider {
	t.Helper()
	short.Skip(t)
	if _, err := exec.LookPath(o.Command[0]); err != nil && runtime.GOARCH == "arm64" {
		t.Skipf("the emulated machine lacks %s", o.Command[0])
	}
	r, w, err := os.Pipe()
	check(t, err)
	defer w.Close()
	if o.Clock == nil {
		o.Clock = new(Clock)
	}
	o.Output, o.Env = w, append(os.Environ(), o.Env...)
	o.Route, o.Greet = func(Destination) Route { return Route{} }, func(Destination, []byte) bool { return true }
	p, err := Start(o)
	check(t, err)
	lines := make(chan string, 1000)
	go func() { // ends with the program
		defer close(lines)
		defer r.Close()
		for s := bufio.NewScanner(r); s.Scan(); {
			lines <- s.Text()
		}
	}()
	t.Cleanup(func() {
		p.Kill()
		<-p.Done()
		check(t, o.Clock.Err())
	})
	return &rider{p, t, o.Clock, lines}
}

func (r *rider) line() string {
	r.t.Helper()
	select {
	case line := <-r.lines:
		return line
	case <-time.After(testTimeout):
		r.t.Fatalf("the program is silent, %v ahead", r.clock.Ahead())
		return ""
	}
}

func (r *rider) expect(want string) {
	r.t.Helper()
	if got := r.line(); got != want {
		r.t.Fatalf("the program says %q, want %q", got, want)
	}
}

func (r *rider) until(condition func() bool) {
	r.t.Helper()
	for end := time.Now().Add(testTimeout); !condition(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			r.t.Fatal("the condition does not come true")
		}
	}
}

// skip skips in steps, and lets the program come to rest before each step.
func (r *rider) skip(steps int, step time.Duration) {
	r.t.Helper()
	for range steps {
		r.until(r.clock.Idle)
		r.clock.Skip(step)
	}
}

// sleepInGo is a part of the test binary, and speaks like the programs in testdata.
func sleepInGo() {
	for _, sleep := range []func(){func() { time.Sleep(time.Hour) }, func() { <-time.NewTicker(time.Hour).C }} {
		start := time.Now()
		fmt.Println("waiting")
		sleep()
		fmt.Println("go", int(time.Since(start).Seconds()), time.Now().Unix()-start.Unix())
	}
}

// Each program waits for an hour in several ways. After each wait, it prints the seconds that have passed
// on its monotonic clock and on its wall clock.
func TestAnHourPasses(t *testing.T) {
	short.Skip(t)
	musl := filepath.Join(t.TempDir(), "musl")
	if out, err := exec.CommandContext(t.Context(), "musl-gcc", "-static", "-o", musl, "testdata/hour.c").CombinedOutput(); err != nil {
		t.Fatalf("compile with musl-tools: %v\n%s", err, out)
	}
	for name, command := range map[string][]string{
		"go": {self(t)}, "musl": {musl}, "python": {"python3", "-u", "testdata/hour.py"}, "node": {"node", "testdata/hour.js"},
		"ruby": {"ruby", "testdata/hour.rb"}, "jvm": {"java", "testdata/Hour.java"},
		"coreutils": {"sh", "-c", `a=$(date +%s); echo waiting; sleep 3600; b=$(($(date +%s) - a)); echo sleep $b $b`},
	} {
		t.Run(name, func(t *testing.T) {
			r := ride(t, Options{Command: command, Env: []string{envPart + "=hour"}})
			r.expect("waiting")
			for more := true; more; more = r.line() == "waiting" {
				start := time.Now()
				// A runtime can pause briefly before the wait begins, as the JVM does at a safepoint.
				// A skip during that pause does not shorten the wait, so the first skips are short.
				r.skip(5, time.Second)
				r.skip(6, 10*time.Minute)
				var way string
				var monotonic, wall int
				line := r.line()
				_, err := fmt.Sscan(line, &way, &monotonic, &wall)
				if late := int(time.Since(start).Seconds()) + 10; err != nil || monotonic < 3599 || monotonic > 3600+late || max(wall-monotonic, monotonic-wall) > 2 {
					t.Fatalf("the program says %q", line)
				}
				t.Log(line)
			}
			<-r.Done()
			if code, signal := r.Exit(); code != 0 || signal != 0 {
				t.Errorf("exit code %d, signal %v", code, signal)
			}
		})
	}
}

func TestTimersAdvanceWithoutTheWallClock(t *testing.T) {
	r := ride(t, python(`import select, threading, time
for wait in time.sleep, threading.Event().wait, lambda s: select.select([], [], [], s):
    monotonic, wall = time.monotonic(), time.time()
    print("waiting"); wait(3600)
    print(round(time.monotonic() - monotonic - time.time() + wall))`))
	for range 3 {
		r.expect("waiting")
		for _, step := range append(slices.Repeat([]time.Duration{700 * time.Millisecond}, 10), 3593*time.Second) {
			r.until(r.clock.Idle)
			r.clock.Advance(0, step)
		}
		r.expect("3600")
	}
}

func python(program string, arguments ...string) Options {
	return Options{Command: append([]string{"python3", "-B", "-u", "-c", program}, arguments...)}
}

// accept returns the address of a server, and a function that waits for its first client.
func accept(t *testing.T) (port string, client func() net.Conn) {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { _ = ln.Close() })
	return fmt.Sprint(ln.Addr().(*net.TCPAddr).Port), func() net.Conn {
		conn, err := ln.Accept()
		check(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		return conn
	}
}

func TestWaitForAnAnswerTimesOutOnlyIfNoneWillCome(t *testing.T) {
	java := filepath.Join(t.TempDir(), "Main.java")
	check(t, os.WriteFile(java, []byte(`class Main { public static void main(String[] a) throws Exception {
		var s = new java.net.Socket("127.0.0.1", Integer.parseInt(a[0])); s.setSoTimeout(600_000);
		System.out.println("waiting"); System.out.println((char) s.getInputStream().read()); } }`), 0o666))
	const connect = `import select, socket, struct, sys; s = socket.create_connection(("127.0.0.1", sys.argv[1])); print("waiting"); `
	for name, command := range map[string][]string{
		"poll":        python(connect + `s.settimeout(600); print(s.recv(1).decode())`).Command,
		"select":      python(connect + `print(select.select([s], [], [], 600)[0][0].recv(1).decode())`).Command,
		"SO_RCVTIMEO": python(connect + `s.setsockopt(1, socket.SO_RCVTIMEO, struct.pack("qq", 600, 0)); print(s.recv(1).decode())`).Command,
		"jvm":         {"java", java},
		"ruby":        {"ruby", "-rsocket", "-e", `s = TCPSocket.new("127.0.0.1", ARGV[0]); warn "waiting"; warn s.wait_readable(600).read(1)`},
	} {
		t.Run(name, func(t *testing.T) {
			port, client := accept(t)
			r := ride(t, Options{Command: append(command, port)})
			r.expect("waiting")
			r.skip(3, time.Hour)
			r.until(r.clock.Idle)
			_, err := client().Write([]byte("!"))
			check(t, err)
			r.expect("!")
		})
		t.Run(name+" in vain", func(t *testing.T) {
			port, _ := accept(t)
			r := ride(t, Options{Command: append(command, port), Silent: func(string) bool { return true }, Answered: func(Change) {}})
			r.expect("waiting")
			r.until(func() bool {
				r.clock.Skip(time.Hour)
				return isClosed(r.Done())
			})
		})
	}
}

func TestSignalsArriveDuringSkips(t *testing.T) {
	r := ride(t, python(`import signal, threading, time
def interrupt(*_): raise InterruptedError
signal.signal(signal.SIGTERM, interrupt)
for wait in [time.sleep, threading.Event().wait] * 20:
    try: print("waiting"); wait(10**9)
    except InterruptedError: pass`))
	for range 40 {
		r.expect("waiting")
		r.skip(2, time.Second)
		r.Signal(syscall.SIGTERM, false)
		r.clock.Skip(time.Second)
	}
	<-r.Done()
}

// Each child has the lowest priority, so its parent often sleeps before the child has begun to run.
func TestNewChildIsNotIdle(t *testing.T) {
	r := ride(t, python(`import os, time
os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
for _ in range(100):
    print("waiting")
    if os.fork() == 0: time.sleep(3600); os._exit(0)
    os.wait()
print("done")`))
	for range 100 {
		r.expect("waiting")
		r.skip(1, time.Hour)
	}
	r.expect("done")
}

// Each process wakes the other and goes to sleep, so a reader of their states often finds both asleep.
func TestProcessesThatTakeTurnsAreNotIdle(t *testing.T) {
	r := ride(t, python(`import os
ping, pong = os.pipe(), os.pipe()
if os.fork() == 0:
    while True: os.write(pong[1], os.read(ping[0], 1))
print("playing")
while True: os.write(ping[1], b"x"); os.read(pong[0], 1)`))
	r.expect("playing")
	for i := range 2000 {
		if r.clock.Idle() {
			t.Fatalf("the program looks idle at reading %d", i)
		}
	}
}

func TestSkipWhileFrozen(t *testing.T) {
	for _, command := range []string{"echo waiting; exec sleep 3600", `exec python3 -uc 'import threading; print("waiting"); threading.Event().wait(3600)'`} {
		r := ride(t, Options{Command: []string{"sh", "-c", command}})
		r.expect("waiting")
		r.skip(1, time.Minute)
		r.until(r.clock.Idle)
		r.Signal(syscall.SIGSTOP, true)
		r.until(func() bool { r.mu.Lock(); defer r.mu.Unlock(); return r.frozen[r.pid] })
		r.skip(2, time.Hour)
		if r.until(r.clock.Idle); isClosed(r.done) {
			t.Fatalf("%s has thawed", command)
		}
		r.Signal(syscall.SIGCONT, true)
		r.until(func() bool { return isClosed(r.done) })
	}
}

func TestSkipWhileHeld(t *testing.T) {
	o := python(`import os, sys, time; start = time.time(); os.mkdir(sys.argv[1]); print(int(time.time() - start) // 3600)`, t.TempDir()+"/a")
	o.Clock = new(Clock)
	o.Change = func(Change) { o.Clock.Skip(time.Hour) }
	ride(t, o).expect("1")
}

// A process that misses a skip, or gets a skip twice, sees the time run backwards.
func TestSkipsDuringForks(t *testing.T) {
	clock := new(Clock)
	clock.Skip(time.Hour)
	last := time.Now().Add(time.Hour).Unix()
	r := ride(t, Options{Clock: clock, Command: []string{"sh", "-c", "for i in $(seq 100); do (date +%s); done"}})
	r.until(func() bool { clock.Skip(time.Minute); return isClosed(r.done) })
	for range 100 {
		now, err := strconv.ParseInt(r.line(), 10, 64)
		if err != nil || now < last || now > time.Now().Add(clock.Ahead()).Unix() {
			t.Fatalf("the time is %d after %d; %v", now, last, err)
		}
		last = now
	}
}

func TestSpoiledClockStands(t *testing.T) {
	var clock Clock
	clock.Skip(1500 * time.Millisecond)
	clock.Spoil(os.ErrPermission)
	if clock.Skip(time.Hour); clock.Ahead() != time.Second || !errors.Is(clock.Err(), os.ErrPermission) {
		t.Errorf("the clock is %v ahead, with the error %v", clock.Ahead(), clock.Err())
	}
}

func TestReceived(t *testing.T) {
	port, client := accept(t)
	o := python(`import os, socket, sys
s = socket.create_connection(("127.0.0.1", sys.argv[1])); s.recv(1, socket.MSG_PEEK); open(sys.executable, "rb").read(1)
s.recv(1); os.read(s.fileno(), 1); os.readv(s.fileno(), [bytearray(1), bytearray(1)])
if os.fork() == 0: s.recvmsg(99)
else: os.wait()`, port)
	var got []string
	o.Received = func(c Change) {
		got = append(got, fmt.Sprint(c.Verb, " ", c.Target == "127.0.0.1:"+port, " ", string(c.Data), " ", c.Worker == c.Process))
	}
	r := ride(t, o)
	_, err := client().Write([]byte("abcdef"))
	check(t, err)
	<-r.Done()
	if want := []string{"receive true a false", "receive true b false", "receive true cd false", "receive true ef true"}; !slices.Equal(got, want) {
		t.Errorf("received %q, want %q", got, want)
	}
}
