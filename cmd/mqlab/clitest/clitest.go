// Package clitest runs mqlab as a child process in tests.
package clitest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/short"
)

// The released exit codes that tests check.
const (
	ExitUsage        = 2
	ExitEnvironment  = 3
	ExitInconclusive = 4
	ExitInterrupted  = 130
)

// CLI runs mqlab in a test's working folder, with the state folder Dir/state.
type CLI struct {
	T    *testing.T
	Path string // the executable
	Dir  string
	Env  []string
}

var buildDir string

// binary returns the executable that MQLAB_TEST_BINARY names, or builds mqlab on first use.
var binary = sync.OnceValues(func() (path string, err error) {
	if path = os.Getenv("MQLAB_TEST_BINARY"); path != "" {
		return path, nil
	}
	if buildDir, err = os.MkdirTemp("", "mqlab-clitest-"); err != nil {
		return "", err
	}
	path = filepath.Join(buildDir, "mqlab")
	out, err := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-w", "-o", path, "github.com/mqlab/mqlab/cmd/mqlab").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build mqlab: %w\n%s", err, out)
	}
	return path, nil
})

// Cleanup deletes the executable that New built. Call Cleanup at the end of TestMain.
func Cleanup() {
	os.RemoveAll(buildDir) //nolint:errcheck // the folder is temporary
}

// New returns a CLI with an empty working folder.
func New(t *testing.T) *CLI {
	t.Helper()
	short.Skip(t)
	path, err := binary()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	return &CLI{T: t, Path: path, Dir: dir, Env: append(os.Environ(), "MQLAB_STATE="+dir+"/state", "MQLAB_BROKER=", "GITHUB_ACTIONS=")}
}

// Command returns an unstarted mqlab command.
func (m *CLI) Command(ctx context.Context, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, m.Path, args...)
	c.Dir, c.Env = m.Dir, m.Env
	return c
}

// Run runs mqlab to completion and returns its output and exit code.
func (m *CLI) Run(args ...string) (stdout, stderr string, code int) {
	m.T.Helper()
	limit := 5 * time.Minute
	if short.IsFull() { // the guides then run whole tests on real brokers
		limit = 15 * time.Minute
	}
	ctx, cancel := context.WithTimeout(m.T.Context(), limit)
	defer cancel()
	var out, errs bytes.Buffer
	c := m.Command(ctx, args...)
	c.Stdout, c.Stderr = &out, &errs
	err := c.Run()
	var e *exec.ExitError
	if err != nil && !errors.As(err, &e) {
		m.T.Fatalf("mqlab %s: %v", strings.Join(args, " "), err)
	}
	return out.String(), errs.String(), c.ProcessState.ExitCode()
}

// Must runs mqlab and fails the test unless the exit code is want.
func (m *CLI) Must(want int, args ...string) (stdout, stderr string) {
	m.T.Helper()
	stdout, stderr, code := m.Run(args...)
	if code != want {
		m.T.Fatalf("mqlab %s: exit %d, want %d\n%s%s", strings.Join(args, " "), code, want, stdout, stderr)
	}
	return stdout, stderr
}

// Start starts mqlab in the background. Read the buffer only after Wait.
func (m *CLI) Start(args ...string) (*exec.Cmd, *bytes.Buffer) {
	m.T.Helper()
	c := m.Command(m.T.Context(), args...)
	out := &bytes.Buffer{}
	c.Stdout, c.Stderr = out, out
	if err := c.Start(); err != nil {
		m.T.Fatal(err)
	}
	return c, out
}

// Up keeps a simulated broker running until the test ends.
func (m *CLI) Up(product string) brokers.Address {
	m.T.Helper()
	return m.UpWith(product, "simulated")
}

// UpWith keeps a broker of the given provider running until the test ends.
func (m *CLI) UpWith(product, provider string) brokers.Address {
	m.T.Helper()
	m.Must(0, "broker", "up", product, "--broker", provider)
	m.T.Cleanup(func() {
		m.T.Helper()
		c := m.Command(context.Background(), "broker", "down", product)
		if out, err := c.CombinedOutput(); err != nil {
			m.T.Errorf("broker down: %v\n%s", err, out)
		}
		m.AwaitExit()
	})
	b, err := os.ReadFile(m.Dir + "/state/kept/" + product + ".json")
	var k struct{ Address string }
	if err != nil || json.Unmarshal(b, &k) != nil {
		m.T.Fatalf("the kept broker's record: %v %s", err, b)
	}
	at, err := brokers.ParseAddress(k.Address)
	if err != nil {
		m.T.Fatal(err)
	}
	return at
}

// Processes returns the command lines of this test's live processes by pid. A process matches
// if its environment, command line or working folder mentions the state folder.
func (m *CLI) Processes() map[int]string {
	m.T.Helper()
	mark := []byte(m.Dir + "/state")
	found := map[int]string{}
	dirs, err := filepath.Glob("/proc/[0-9]*")
	if err != nil {
		m.T.Fatal(err)
	}
	for _, d := range dirs {
		pid, _ := strconv.Atoi(filepath.Base(d))
		cmd, err := os.ReadFile(d + "/cmdline")
		userProcess := err == nil && len(cmd) > 0 // kernel threads have no command line
		if pid == os.Getpid() || !userProcess {
			continue
		}
		home, _ := os.Readlink(d + "/cwd") // empty for an exiting process
		env, err := os.ReadFile(d + "/environ")
		marked := bytes.Contains(env, mark) || bytes.Contains(cmd, mark) || strings.HasPrefix(home, string(mark))
		if err == nil && marked {
			found[pid] = strings.ReplaceAll(string(cmd), "\x00", " ")
		}
	}
	return found
}

// AwaitExit waits for this test's processes to exit. A process may briefly outlive its lock.
func (m *CLI) AwaitExit() {
	m.T.Helper()
	Within(m.T, 5*time.Second, "every process ends", func() bool { return len(m.Processes()) == 0 })
}

// With returns a copy of the CLI for t, with additional environment variables.
func (m *CLI) With(t *testing.T, env ...string) *CLI {
	c := *m
	c.T, c.Env = t, append(m.Env[:len(m.Env):len(m.Env)], env...)
	return &c
}

// InPIDNamespace wraps a command in a new pid namespace, to imitate another container that
// shares the state folder.
func (m *CLI) InPIDNamespace(c *exec.Cmd) *exec.Cmd {
	m.T.Helper()
	other := []string{"unshare", "--pid", "--fork", "--kill-child", "--mount-proc"}
	if out, err := exec.CommandContext(m.T.Context(), other[0], append(other[1:], "true")...).CombinedOutput(); err != nil {
		m.T.Skipf("cannot create a pid namespace: %v %s", err, out)
	}
	u := exec.CommandContext(m.T.Context(), other[0], append(other[1:], c.Args...)...)
	u.Dir, u.Env = c.Dir, c.Env
	return u
}

// Eventually waits up to a minute for a condition.
func Eventually(t *testing.T, event string, ok func() bool) {
	t.Helper()
	Within(t, time.Minute, event, ok)
}

// Within polls a condition until bound elapses. Within sleeps at least as long as each check
// takes, because some checks start a process.
func Within(t *testing.T, bound time.Duration, event string, ok func() bool) {
	t.Helper()
	for start := time.Now(); ; {
		looked := time.Now()
		if ok() {
			return
		}
		if time.Since(start) > bound {
			t.Fatalf("timed out waiting until %s", event)
		}
		time.Sleep(max(10*time.Millisecond, time.Since(looked)))
	}
}

// WriteFile writes an executable file and creates its folder.
func WriteFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
}

// Output is a buffer that a test can read while a process writes.
type Output struct {
	mu sync.Mutex
	b  strings.Builder
}

func (o *Output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.Write(b)
}

func (o *Output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.String()
}
