//go:build linux && (amd64 || arm64)

package tracer

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
	"time"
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
