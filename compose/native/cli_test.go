package native_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/rabbitmq"
)

// keptGuard returns the pid of the kept broker's guard.
func keptGuard(m *clitest.CLI) int {
	m.T.Helper()
	b, err := os.ReadFile(m.Dir + "/state/kept/rabbitmq.json")
	var k struct{ PID int }
	if err != nil || json.Unmarshal(b, &k) != nil || k.PID == 0 {
		m.T.Fatalf("the kept broker's record: %v %s", err, b)
	}
	return k.PID
}

// Killing a guard also kills its broker, even if RabbitMQ's epmd has already died. The next
// mqlab cleans up.
func TestGuardKilled(t *testing.T) {
	t.Parallel()
	for _, provider := range []string{compose.Embedded, compose.Native} {
		t.Run(provider, func(t *testing.T) {
			t.Parallel()
			m := clitest.New(t)
			if err := rabbitmq.Product().Recipe.Missing(); err != nil && provider == compose.Native {
				t.Skip(err)
			}
			m.Must(0, "broker", "up", "rabbitmq", "--broker", provider)
			for pid, cmd := range m.Processes() {
				if strings.Contains(cmd, "/epmd ") {
					if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
						t.Fatal(err)
					}
				}
			}
			if err := syscall.Kill(keptGuard(m), syscall.SIGKILL); err != nil {
				t.Fatal(err)
			}
			clitest.Eventually(t, "the broker ends", func() bool { return len(m.Processes()) == 0 })
			clitest.Eventually(t, "the next mqlab knows", func() bool { // the lock is held until the guard's last thread exits
				out, _ := m.Must(0, "doctor")
				return strings.Contains(out, "none (mqlab broker up rabbitmq)")
			})
			if dirs, err := os.ReadDir(m.Dir + "/state/brokers"); err != nil || len(dirs) > 0 {
				t.Errorf("broker folders are left: %v %v", dirs, err)
			}
		})
	}
}

// A kept broker exits when its record or the whole state folder is deleted.
func TestForgottenBroker(t *testing.T) {
	t.Parallel()
	for _, gone := range []string{"/state/kept/rabbitmq.json", "/state"} {
		m := clitest.New(t)
		m.Must(0, "broker", "up", "rabbitmq", "--broker", "simulated")
		if err := os.RemoveAll(m.Dir + gone); err != nil {
			t.Fatal(err)
		}
		clitest.Eventually(t, "the broker ends without "+gone, func() bool { return len(m.Processes()) == 0 })
	}
}

// Killing `broker up` before the broker is ready leaves nothing behind.
func TestKilledWhileStarting(t *testing.T) {
	t.Parallel()
	if err := rabbitmq.Product().Recipe.Missing(); err != nil {
		t.Skipf("no real broker to kill: %v", err)
	}
	m := clitest.New(t)
	c, _ := m.Start("broker", "up", "rabbitmq", "--broker", "native")
	clitest.Eventually(t, "the node starts", func() bool {
		for _, cmd := range m.Processes() {
			if strings.Contains(cmd, "beam.smp") {
				return true
			}
		}
		return false
	})
	if err := c.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	c.Wait() //nolint:errcheck // killed by the test
	clitest.Eventually(t, "everything ends", func() bool { return len(m.Processes()) == 0 })
	if out, _ := m.Must(0, "broker", "status"); !strings.Contains(out, "not kept running") {
		t.Errorf("status: %s", out)
	}
}

// An mqlab in another pid namespace can inspect a kept broker without disturbing it, and can
// stop the broker.
func TestKeptElsewhere(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	m.Up("rabbitmq")
	look := func(args ...string) string {
		out, err := m.InPIDNamespace(m.Command(t.Context(), args...)).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
		return string(out)
	}
	if out := look("broker", "status", "rabbitmq"); !strings.Contains(out, "rabbitmq  simulated ") || !strings.Contains(out, "in another container") {
		t.Errorf("status: %s", out)
	}
	if _, stderr := m.Must(0, "run", "rabbitmq/basic"); strings.Contains(stderr, "broker: ") {
		t.Errorf("a run did not adopt the kept broker: %s", stderr)
	}
	look("broker", "down", "rabbitmq")
	m.AwaitExit()
}

// TestNativeCannotStart covers a missing server and a server that exits at once.
func TestNativeCannotStart(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("epmd"); err != nil {
		t.Skip("no epmd on the PATH: install rabbitmq-server, as scripts/install-brokers.sh does")
	}
	m := clitest.New(t)
	m.Env = append(m.Env, "RABBITMQ_HOME="+m.Dir)
	if _, stderr := m.Must(clitest.ExitEnvironment, "run", "rabbitmq/basic", "--broker", "native"); !strings.Contains(stderr, "RABBITMQ_HOME is set, but there is no") {
		t.Error(stderr)
	}
	if err := os.MkdirAll(m.Dir+"/sbin", 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(m.Dir+"/sbin/rabbitmq-server", []byte("#!/bin/sh\necho no memory for you\nexit 1\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	if _, stderr := m.Must(clitest.ExitEnvironment, "run", "rabbitmq/basic", "--broker", "native"); !strings.Contains(stderr, "exited during start-up; its last lines: ") || !strings.Contains(stderr, "no memory for you") {
		t.Error(stderr)
	}
	m.AwaitExit()
}
