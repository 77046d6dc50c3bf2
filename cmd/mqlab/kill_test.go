package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/compose"
)

// TestKillAtEveryStep kills mqlab with SIGKILL while each step runs: the roles
// end at once, and the next run removes the queue that was left.
func TestKillAtEveryStep(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	at := m.cli().Up("rabbitmq")
	kept := len(m.cli().Processes())
	m.slow()
	for _, step := range []string{"setup", "producer", "consumer-1", "frozen", "consumer-2", "inspect-db"} {
		c, out := m.cli().Start("run", "rabbitmq/slow", "--labs", "mine")
		clitest.Eventually(t, step+" begins", func() bool {
			if step == "frozen" {
				return m.stopped()
			}
			found, err := filepath.Glob(m.dir + "/runs/rabbitmq/slow/*.partial/" + step + ".out.txt")
			return err == nil && len(found) > 0
		})
		if err := c.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		c.Wait() //nolint:errcheck // killed by the test
		clitest.Eventually(t, "the roles end after a kill in "+step, func() bool { return len(m.cli().Processes()) <= kept })
		if step == "setup" || len(queues(t, at)) == 0 {
			t.Logf("killed in %s: %s", step, out)
		}
		_, stderr := m.must(0, "run", "rabbitmq/basic")
		if left := queues(t, at); len(left) != 0 {
			t.Fatalf("killed in %s, after the next run the broker has %v\n%s", step, left, stderr)
		}
		if err := os.RemoveAll(m.dir + "/runs"); err != nil {
			t.Fatal(err)
		}
	}
}

// Ctrl-C during a run exits with 130 and cleans up. The evidence is kept and marked as
// partial.
func TestInterrupt(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	m.slow()
	c, out := m.cli().Start("run", "rabbitmq/slow", "--labs", "mine", "--broker", "simulated")
	clitest.Eventually(t, "a consumer is frozen", m.stopped)
	if err := c.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	c.Wait() //nolint:errcheck // the exit code is checked below
	if c.ProcessState.ExitCode() != exit.Interrupted {
		t.Fatalf("exit %d\n%s", c.ProcessState.ExitCode(), out)
	}
	m.cli().AwaitExit()
	found, err := filepath.Glob(m.dir + "/runs/rabbitmq/slow/*.partial")
	if err != nil || len(found) != 1 {
		t.Fatalf("partial folders: %v %v", found, err)
	}
	m.must(exit.Inconclusive, "assert", found[0])
	if dirs, err := os.ReadDir(m.dir + "/state/brokers"); err != nil && !errors.Is(err, fs.ErrNotExist) || len(dirs) > 0 {
		t.Fatalf("broker folders are left: %v %v", dirs, err)
	}
}

// TestKilledWithItsBroker kills an mqlab that has a broker of its own: guard
// and broker end, and their folder is gone.
func TestKilledWithItsBroker(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	m.slow()
	c, _ := m.cli().Start("run", "rabbitmq/slow", "--labs", "mine", "--broker", "simulated", "--repeat", "2") // a single run needs no guard
	clitest.Eventually(t, "a consumer is frozen", m.stopped)
	if err := c.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	c.Wait() //nolint:errcheck // killed by the test
	clitest.Eventually(t, "everything ends", func() bool { return len(m.cli().Processes()) == 0 })
	clitest.Eventually(t, "the broker's folder is gone", func() bool {
		dirs, err := os.ReadDir(m.dir + "/state/brokers")
		return err == nil && len(dirs) == 0
	})
}

// Killing the broker makes the run inconclusive, regardless of which process notices first,
// and the evidence is kept. The real brokers run in a folder with special characters in its
// name.
func TestBrokerDies(t *testing.T) {
	t.Parallel()
	for _, p := range products.All() {
		for _, provider := range []string{compose.Embedded, compose.Native} {
			t.Run(p.Driver.Name()+"/"+provider, func(t *testing.T) {
				t.Parallel()
				brokerDies(t, p.Driver, provider)
			})
		}
	}
}

const held = `summary: a consumer is held for ever
destination: {%s: orders-held}
messages: [order-1001]
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer, hold: {at: before-ack, message: order-1001, until: {step: consumer, status: cut}}}
  - {name: pause, broker: pause} # never starts, but gives a simulated broker its own process
  - {name: resume, broker: resume}
`

func brokerDies(t *testing.T, d brokers.Driver, provider string) {
	t.Helper()
	m := newMqlab(t)
	needs(t, d, provider)
	if provider == compose.Native {
		m.awkward()
	}
	noun := "topic"
	if d.Name() == "rabbitmq" {
		noun = "queue"
	}
	clitest.WriteFile(t, filepath.Join(m.dir, "mine", "labs", d.Name(), "held.yaml"), fmt.Sprintf(held, noun))
	clitest.WriteFile(t, filepath.Join(m.dir, "mine", "expected", d.Name(), "held.yaml"), "exit: {exit: consumer, want: 0}\n")
	dir := os.DirFS(m.dir) // keeps the special characters out of glob patterns
	c, out := m.cli().Start("run", d.Name()+"/held", "--labs", "mine", "--broker", provider)
	clitest.Within(t, 2*time.Minute, "the consumer stands before its ack", func() bool { // a real broker starts slowly while other tests run
		logs, err := fs.Glob(dir, "runs/"+d.Name()+"/held/*.partial/consumer.out.txt")
		if err != nil || len(logs) == 0 {
			return false
		}
		b, err := fs.ReadFile(dir, logs[0])
		return err == nil && strings.Contains(string(b), "checkpoint=before-ack")
	})
	killed := 0
	for pid, cmd := range m.cli().Processes() {
		if strings.Contains(cmd, " embedded "+d.Name()) || strings.Contains(cmd, "beam.smp") || strings.Contains(cmd, "java.args") {
			if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
				t.Fatal(err)
			}
			killed++
		}
	}
	c.Wait() //nolint:errcheck // the exit code is checked below
	if killed != 1 || c.ProcessState.ExitCode() != exit.Inconclusive || !strings.Contains(out.String(), "in mid-run") {
		t.Fatalf("%d killed, exit %d\n%s", killed, c.ProcessState.ExitCode(), out)
	}
	m.cli().AwaitExit()
	if kept, err := fs.Glob(dir, "runs/"+d.Name()+"/held/*Z-*/run.json"); err != nil || len(kept) != 1 {
		t.Errorf("the evidence: %v %v", kept, err)
	}
	if left, err := fs.Glob(dir, "state/brokers/*"); err != nil || len(left) > 0 {
		t.Errorf("leftover broker files: %v %v", left, err)
	}
}

// awkward switches to a folder whose name has characters that are special in Java properties,
// URIs, shells or Erlang.
func (m *mqlab) awkward() {
	m.t.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		m.t.Fatal(err)
	}
	m.dir += `/Zoë O'Neil "订单" \n $HOME %20 #`
	if err := os.MkdirAll(m.dir+"/cache", 0o700); err != nil {
		m.t.Fatal(err)
	}
	if err := os.Symlink(filepath.Join(cache, "mqlab"), m.dir+"/cache/mqlab"); err != nil {
		m.t.Fatal(err)
	}
	m.env = append(m.env, "MQLAB_STATE="+m.dir+"/state", "XDG_CACHE_HOME="+m.dir+"/cache")
}

// needs skips the test unless the provider can start the product.
func needs(t *testing.T, d brokers.Driver, provider string) {
	t.Helper()
	o, err := newApp(nil, nil).opener()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range o.Diagnose(t.Context(), d.Name()) {
		if row.Provider == provider && !strings.HasPrefix(row.State, "ready") {
			t.Skip(row.State)
		}
	}
}

// If standard output is closed, the runs still complete and clean up, and the exit code
// signals the lost report.
func TestReaderGone(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	at := m.cli().Up("rabbitmq")
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	c := m.command(t.Context(), "run", "rabbitmq/c*", "--parallel", "4")
	var errs bytes.Buffer
	c.Stdout, c.Stderr = write, &errs
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(write.Close(), read.Close()); err != nil {
		t.Fatal(err)
	}
	c.Wait() //nolint:errcheck // the exit code is checked below
	if c.ProcessState.ExitCode() != exit.Environment || !strings.Contains(errs.String(), "write to standard output") {
		t.Errorf("exit %d\n%s", c.ProcessState.ExitCode(), &errs)
	}
	if left := queues(t, at); len(left) != 0 {
		t.Errorf("the broker has %v", left)
	}
}

// TestHangUp closes the terminal in mid-run.
func TestHangUp(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	at := m.cli().Up("rabbitmq")
	m.slow()
	c, out := m.cli().Start("run", "rabbitmq/slow", "--labs", "mine")
	clitest.Eventually(t, "a consumer is frozen", m.stopped)
	if err := c.Process.Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	c.Wait() //nolint:errcheck // the exit code is checked below
	if c.ProcessState.ExitCode() != exit.Interrupted {
		t.Errorf("exit %d\n%s", c.ProcessState.ExitCode(), out)
	}
	if left := queues(t, at); len(left) != 0 {
		t.Errorf("the broker has %v", left)
	}
}
