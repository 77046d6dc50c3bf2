package container_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

// envContainers is set if an engine with the images from scripts/images.sh is available.
const envContainers = "MQLAB_TEST_CONTAINERS"

// withEngine skips the test unless an engine is prepared. scripts/test.sh selects these tests
// by their name prefix.
func withEngine(t *testing.T) *clitest.CLI {
	t.Helper()
	if !strings.HasPrefix(t.Name(), "TestRealEngine") {
		t.Fatal("a test that needs an engine must be named TestRealEngine...")
	}
	if os.Getenv(envContainers) == "" {
		t.Skipf("%s is not set: MQLAB_TEST=full scripts/test.sh starts an engine and builds its images", envContainers)
	}
	return clitest.New(t)
}

// engineObjects lists this test's containers, or else its networks or volumes. The docker
// command serves as a client that is independent of mqlab.
func engineObjects(m *clitest.CLI) string {
	m.T.Helper()
	for _, what := range [][]string{{"ps", "-a", "--format", "{{.ID}} {{.Image}} {{.Status}}"}, {"network", "ls", "-q"}, {"volume", "ls", "-q"}} {
		c := exec.CommandContext(context.Background(), "docker", append(what, "--filter", "label=mqlab.state="+m.Dir+"/state")...)
		out, err := c.CombinedOutput()
		if err != nil {
			m.T.Fatalf("%v: %v\n%s", c.Args, err, out)
		}
		if len(out) > 0 {
			return string(out)
		}
	}
	return ""
}

func checkEngineEmpty(m *clitest.CLI) {
	m.T.Helper()
	if left := engineObjects(m); left != "" {
		m.T.Errorf("left on the engine:\n%s", left)
	}
}

// listenOn opens a Unix socket for a fake engine.
func listenOn(t *testing.T) (l net.Listener, host string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "s")
	var lc net.ListenConfig
	l, err := lc.Listen(t.Context(), "unix", path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() }) //nolint:errcheck // test clean-up
	return l, "unix://" + path
}

// Without a usable engine, mqlab fails promptly with a hint, and auto falls back.
func TestNoEngine(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	_, silent := listenOn(t) // never responds
	for _, c := range []struct {
		name, host, want string
		bound            time.Duration
	}{
		{"none", "unix://" + m.Dir + "/none", "no container engine answers at unix://" + m.Dir + "/none (start an engine, or set DOCKER_HOST)", 5 * time.Second},
		{"silent", silent, "no container engine answered in time at unix://", time.Minute},
		{"on another machine", "tcp://192.0.2.1:2375", "is on another machine, where brokers would be unreachable", 5 * time.Second},
		{"over ssh", "ssh://someone@192.0.2.1", "is on another machine", 5 * time.Second},
		{"too old", (&fakeEngine{api: "1.24"}).serve(t), "is too old: its API is 1.24, mqlab needs 1.40 at least (Docker 19.03)", 5 * time.Second},
		{"no address", "tcp://%zz", "DOCKER_HOST is not an address", 5 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			m := m.With(t, "DOCKER_HOST="+c.host)
			start := time.Now()
			if _, stderr := m.Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "container"); !strings.Contains(stderr, c.want) {
				t.Errorf("want %q:\n%s", c.want, stderr)
			}
			m.Must(clitest.ExitEnvironment, "broker", "up", "kafka", "--broker", "container")
			if took := time.Since(start); took > c.bound {
				t.Errorf("the command took %v", took)
			}
			if out, _ := m.Must(0, "doctor"); !strings.Contains(out, c.want) {
				t.Errorf("doctor: %s", out)
			}
			// Without Java, the only fallback is the simulated broker.
			m = m.With(t, "PATH="+t.TempDir(), "JAVA_HOME=")
			if out, stderr := m.Must(0, "run", "kafka/basic"); !strings.Contains(out, "broker: simulated") || !strings.Contains(stderr, "container is not available: ") {
				t.Errorf("auto: %s%s", out, stderr)
			}
		})
	}
}

// A user without access to the engine's socket gets a hint. Root ignores file modes, so mqlab
// runs as another user.
func TestEnginePermissionDenied(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	if os.Getuid() != 0 {
		t.Skip("switching users requires root")
	}
	dir, err := os.MkdirTemp("", "mqlab-other-user-") //nolint:usetesting // other users cannot enter t.TempDir's parent
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) }) //nolint:errcheck // the folder is temporary
	if err := os.Chmod(dir, 0o777); err != nil {
		t.Fatal(err)
	}
	program, socket := filepath.Join(dir, "mqlab"), filepath.Join(dir, "s")
	if out, err := exec.CommandContext(t.Context(), "cp", m.Path, program).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	var lc net.ListenConfig
	l, err := lc.Listen(t.Context(), "unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close() //nolint:errcheck // test clean-up
	if err := os.Chmod(socket, 0o600); err != nil {
		t.Fatal(err)
	}
	c := exec.CommandContext(t.Context(), program, "run", "kafka/basic", "--broker", "container")
	c.Dir = dir
	c.Env = append(m.Env, "DOCKER_HOST=unix://"+socket, "HOME="+dir, "MQLAB_STATE="+dir+"/state")
	c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
	out, err := c.CombinedOutput()
	if err == nil || c.ProcessState.ExitCode() != clitest.ExitEnvironment || !strings.Contains(string(out), "denies access to this user (add the user to the socket's group") {
		t.Errorf("%v\n%s", err, out)
	}
}

// An image that cannot be pulled produces a hint, and auto never pulls.
func TestRealEngineImageMissing(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	const nowhere = "127.0.0.1:1/mqlab/"
	image := nowhere + "none:1"
	k := m.With(t, "MQLAB_IMAGE_KAFKA="+image)
	if _, stderr := k.Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "container"); !strings.Contains(stderr, helpsPull) || !strings.Contains(stderr, "pulling the image "+image) {
		t.Errorf("want %q:\n%s", helpsPull, stderr)
	}
	if _, stderr := k.Must(0, "run", "kafka/basic"); strings.Contains(stderr, "pulling") || !strings.Contains(stderr, "broker: ") || strings.Contains(stderr, "broker: container") {
		t.Errorf("auto: %s", stderr)
	}
	if _, stderr := m.With(t, "MQLAB_IMAGE_RYUK="+nowhere+"none:1").Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "container"); !strings.Contains(stderr, "MQLAB_IMAGE_RYUK selects the image") {
		t.Error(stderr)
	}
	mirror := m.With(t, "TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX=127.0.0.1:1/mirror", "MQLAB_IMAGE_KAFKA=apache/kafka:none")
	if _, stderr := mirror.Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "container"); !strings.Contains(stderr, "127.0.0.1:1/mirror/apache/kafka:none") {
		t.Error(stderr)
	}
	checkEngineEmpty(m)
}

// If the container exits at once, the error quotes its last log lines.
func TestRealEngineEndsAtOnce(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	m.Env = append(m.Env, "MQLAB_IMAGE_KAFKA="+os.Getenv("MQLAB_IMAGE_RABBITMQ"))
	_, stderr := m.Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "container")
	if !strings.Contains(stderr, "the broker exited during start-up; its last lines: ") || !strings.Contains(stderr, "java: not found") {
		t.Error(stderr)
	}
	checkEngineEmpty(m)
}

// TESTCONTAINERS_HOST_OVERRIDE selects the address of published ports.
func TestRealEngineInside(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	out, err := exec.CommandContext(t.Context(), "docker", "network", "inspect", "bridge", "--format", "{{(index .IPAM.Config 0).Gateway}}").Output()
	gateway := strings.TrimSpace(string(out))
	if err != nil || net.ParseIP(gateway) == nil {
		t.Skipf("the bridge has no gateway: %v %q", err, gateway)
	}
	m.With(t, "TESTCONTAINERS_HOST_OVERRIDE="+gateway).Must(0, "run", "kafka/basic", "--broker", "container")
	_, stderr := m.With(t, "TESTCONTAINERS_HOST_OVERRIDE=somewhere").Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "container")
	if !strings.Contains(stderr, "want the IPv4 address") {
		t.Error(stderr)
	}
	checkEngineEmpty(m)
}

func kill(t *testing.T, c *exec.Cmd) {
	t.Helper()
	if err := c.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	c.Wait() //nolint:errcheck // killed by the test
}

// With the reaper disabled, mqlab warns and still removes its containers. The next run removes
// the containers of a killed run.
func TestRealEngineNoReaper(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	m.Env = append(m.Env, "TESTCONTAINERS_RYUK_DISABLED=true")
	if _, stderr := m.Must(0, "run", "kafka/basic", "--broker", "container"); !strings.Contains(stderr, "the reaper is disabled (TESTCONTAINERS_RYUK_DISABLED)") {
		t.Error(stderr)
	}
	checkEngineEmpty(m)
	c, _ := m.Start("run", "kafka/basic", "--broker", "container")
	clitest.Within(t, time.Minute, "the container starts", func() bool { return strings.Contains(engineObjects(m), "Up ") })
	kill(t, c)
	m.Must(0, "run", "kafka/basic", "--broker", "container")
	checkEngineEmpty(m)
}

// reaped limits the reaper's clean-up. The reaper waits 5 s, or 10 s if no client ever
// connected.
const reaped = 15 * time.Second

// Killing mqlab at five points of a run, or during `broker up`, leaves nothing behind.
func TestRealEngineKilled(t *testing.T) {
	t.Parallel()
	withEngine(t)
	up := func(n int) func(*clitest.CLI) bool {
		return func(m *clitest.CLI) bool { return strings.Count(engineObjects(m), "Up ") == n }
	}
	run := []string{"run", "kafka/broker-kill", "kafka/basic", "--broker", "container"}
	for _, c := range []struct {
		moment string
		args   []string
		now    func(*clitest.CLI) bool
	}{
		{"the reaper is created", run, func(m *clitest.CLI) bool { return engineObjects(m) != "" }},
		{"the reaper runs", run, up(1)},
		{"the broker is created", run, func(m *clitest.CLI) bool { return strings.Count(engineObjects(m), "\n") == 2 }},
		{"the broker starts", run, up(2)},
		{"a lab runs", run, func(m *clitest.CLI) bool {
			runs, err := filepath.Glob(m.Dir + "/runs/kafka/*/*")
			return err == nil && len(runs) > 0
		}},
		{"a broker is to be kept", []string{"broker", "up", "kafka", "--broker", "container"}, up(2)},
	} {
		t.Run(c.moment, func(t *testing.T) {
			m := clitest.New(t)
			p, out := m.Start(c.args...)
			clitest.Within(t, 2*time.Minute, c.moment, func() bool { return c.now(m) })
			kill(t, p)
			clitest.Within(t, reaped, "everything is gone: "+out.String(), func() bool {
				left := engineObjects(m)
				return left == "" || strings.Count(left, "\n") == 1 && strings.Contains(left, " Created")
			})
			clitest.Eventually(t, "the roles end", func() bool { return len(m.Processes()) == 0 })
			if engineObjects(m) != "" { // the next run removes a reaper that never started
				m.Must(0, "run", "kafka/basic", "--broker", "container")
				checkEngineEmpty(m)
			}
		})
	}
	t.Run("Ctrl-C", func(t *testing.T) {
		m := clitest.New(t)
		p, out := m.Start("run", "kafka/basic", "--broker", "container")
		clitest.Within(t, time.Minute, "the broker starts", func() bool { return up(2)(m) })
		start := time.Now()
		if err := p.Process.Signal(syscall.SIGINT); err != nil {
			t.Fatal(err)
		}
		p.Wait() //nolint:errcheck // the exit code is checked below
		if took := time.Since(start); took > 5*time.Second || p.ProcessState.ExitCode() != clitest.ExitInterrupted {
			t.Errorf("the command took %v, exit %d\n%s", took, p.ProcessState.ExitCode(), out)
		}
		checkEngineEmpty(m)
	})
}

// --keep leaves the broker's container running and removes the reaper.
func TestRealEngineKeepAfterRun(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	if _, stderr := m.Must(0, "run", "kafka/basic", "--broker", "container", "--keep"); !strings.Contains(stderr, "kafka is still running: kafka://127.0.0.1:") {
		t.Error(stderr)
	}
	if list := engineObjects(m); strings.Count(list, "\n") != 1 {
		t.Errorf("want exactly 1 kept container:\n%s", list)
	}
	if out, _ := m.Must(0, "run", "kafka/basic"); !strings.Contains(out, "(kept running)") {
		t.Error(out)
	}
	m.Must(0, "broker", "down", "kafka")
	checkEngineEmpty(m)
	m.Must(0, "broker", "up", "kafka", "--broker", "container")
	if err := os.Remove(m.Dir + "/state/kept/kafka.json"); err != nil {
		t.Fatal(err)
	}
	m.Must(0, "run", "kafka/basic", "--broker", "container") // removes the container whose record is deleted
	checkEngineEmpty(m)
	if left, err := os.ReadDir(m.Dir + "/state/containers"); err != nil || len(left) > 0 {
		t.Errorf("locks are left: %v %v", left, err)
	}
}

// A kept container serves several runs without a reaper, and mqlab notices its exit.
func TestRealEngineKept(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	m.Must(0, "broker", "up", "rabbitmq", "--broker", "container")
	t.Cleanup(func() {
		if out, err := m.Command(context.Background(), "broker", "down", "rabbitmq").CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
		checkEngineEmpty(m)
	})
	if list := engineObjects(m); strings.Count(list, "\n") != 1 {
		t.Errorf("want exactly 1 kept container:\n%s", list)
	}
	for range 2 {
		if out, _ := m.Must(0, "run", "rabbitmq/consumer-crash"); !strings.Contains(out, "broker: container ") || !strings.Contains(out, "(kept running)") {
			t.Error(out)
		}
	}
	if out, _ := m.Must(0, "broker", "status", "rabbitmq"); !strings.Contains(out, "container ") || !strings.Contains(out, " MB") || strings.Contains(out, "all interfaces") {
		t.Error(out)
	}
	m.Must(0, "broker", "logs", "rabbitmq")
	id, _, _ := strings.Cut(engineObjects(m), " ")
	if out, err := exec.CommandContext(t.Context(), "docker", "kill", id).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if out, _ := m.Must(0, "broker", "status", "rabbitmq"); !strings.Contains(out, "not kept running") {
		t.Error(fmt.Sprint("the record of a container that was killed: ", out))
	}
}

// mqlab's own image runs a lab against a broker URL.
func TestRealEngineOwnImage(t *testing.T) {
	t.Parallel()
	at := withEngine(t).UpWith("rabbitmq", "container")
	docker(t, "run", "--rm", "--network", "host", "mqlab-local/mqlab:latest", "run", "rabbitmq/basic", "--broker", at.Secret())
}

func TestMain(m *testing.M) {
	defer clitest.Cleanup()
	m.Run()
}
