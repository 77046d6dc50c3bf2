package container_test

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
	"github.com/mqlab/mqlab/sandbox/project"
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// shell runs a script in mqlab's folder and environment.
func shell(m *clitest.CLI, script string) (string, error) {
	c := exec.CommandContext(m.T.Context(), "sh", "-c", script)
	c.Dir, c.Env = m.Dir, m.Env
	out, err := c.CombinedOutput()
	return string(out), err
}

// apart starts an engine that stands for an engine in a virtual machine. It sees neither the
// client's folder, nor the client's executable, nor the client's 127.0.0.1.
func apart(m *clitest.CLI) *clitest.CLI {
	t := m.T
	t.Helper()
	if _, err := exec.LookPath("dockerd"); err != nil || os.Geteuid() != 0 {
		t.Skip("a second engine needs root and dockerd")
	}
	dir, err := os.MkdirTemp("", "mqlab-") // the paths of sockets must be short
	must(t, err)
	host := "unix://" + dir + "/sock"
	engine := exec.Command("unshare", "--mount", "--net", "--propagation", "private", "sh", "-c",
		`mount -t tmpfs none "$1" && mount -t tmpfs none /run && exec dockerd --bridge=none --iptables=false `+
			`--data-root "$2/data" --exec-root "$2/run" --pidfile "$2/pid" -H "$3"`, "sh", m.Dir, dir, host)
	log := &clitest.Output{}
	engine.Stdout, engine.Stderr = log, log
	must(t, engine.Start())
	t.Cleanup(func() {
		must(t, engine.Process.Signal(syscall.SIGTERM), engine.Wait(), os.RemoveAll(dir))
		if t.Failed() {
			t.Log(log)
		}
	})
	clitest.Eventually(t, "the second engine answers", func() bool {
		_, err := shell(m, "docker -H "+host+" version")
		return err == nil
	})
	out, err := shell(m, "mkdir tmp && cp "+m.Path+" mqlab && "+
		"docker save mqlab-local/mqlab:latest $MQLAB_IMAGE_RABBITMQ | docker -H "+host+" load")
	if err != nil {
		t.Fatal(err, out)
	}
	m = m.With(t, "DOCKER_HOST="+host, "TMPDIR="+m.Dir+"/tmp", "TESTCONTAINERS_RYUK_DISABLED=true")
	m.Path = filepath.Join(m.Dir, "mqlab")
	if out, _ := shell(m, "docker create --mount type=bind,src=$PWD/mqlab,dst=/x mqlab-local/mqlab"); !strings.Contains(out, "does not exist") {
		t.Fatalf("the engine sees the client's files: %s", out)
	}
	return m
}

func TestRealEngineServiceInVirtualMachine(t *testing.T) {
	t.Parallel()
	m := apart(withEngine(t))
	checkNothingLeft := func() { // no other test shares this engine, so objects without a label count too
		t.Helper()
		const all = "docker ps -aq; docker volume ls -q; docker network ls -q --filter type=custom"
		if left, err := shell(m, all); err != nil || left != "" {
			t.Errorf("left on the engine: %s %v", left, err)
		}
	}
	clitest.WriteFile(t, m.Dir+"/docker-compose.yml", serviceFile)
	wrong, right := m.With(t, "LAB=ack-first-crash", "VOLUME=v"), m.With(t, "LAB=consumer-crash", "VOLUME=v")
	for m, want := range map[*clitest.CLI]string{wrong: "\nNOT SAFE: ", right: "\nSAFE: "} {
		if out, stderr, _ := m.Run(serviceTest("--compose", "worker", "--fail-fast")...); !strings.Contains(out, want) {
			t.Errorf("want %q:\n%s%s", want, out, stderr)
		}
	}
	checkNothingLeft()

	// No reaper runs, so the next test removes the remains of a killed test.
	c, _ := right.Start(serviceTest("--compose", "worker")...)
	clitest.Eventually(t, "the service runs", func() bool {
		out, _ := shell(m, "docker ps -q --filter ancestor=mqlab-local/mqlab")
		return out != ""
	})
	kill(t, c)
	right.Must(0, serviceTest("--compose", "worker", "--dry")...)
	checkNothingLeft()
	if left, err := filepath.Glob(m.Dir + "/tmp/mqlab-*"); len(left) > 0 || err != nil {
		t.Errorf("left in the temporary folder: %q, %v", left, err)
	}
}

// hostFile has two services on the host's network. The worker prints passwords, and fails if it
// reaches the user's server.
const hostFile = `services:
  worker:
    image: ${MQLAB_IMAGE_RABBITMQ}
    network_mode: host
    extra_hosts: ["db:127.0.0.1"]
    environment: {DB_PASSWORD: Zqxjkv1-own}
    secrets: [key]
    depends_on: [db]
    command:
      - bash
      - -c
      - >-
        echo printed $$DB_PASSWORD Zqxjkv2-other Zqxjkv3-file >&2; grep -q db /etc/hosts &&
        ! : 2>/dev/null </dev/tcp/127.0.0.1/${PORT} &&
        exec /.mqlab/mqlab role consumer --lab rabbitmq/consumer-crash
  db:
    image: ${MQLAB_IMAGE_RABBITMQ}
    network_mode: host
    environment: [POSTGRES_PASSWORD=Zqxjkv2-other]
    command: [bash, -c, "trap exit TERM; sleep 600 & wait"]
secrets:
  key: {file: ./key}
`

func TestRealEngineServiceKeepsToItself(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	theirs, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer theirs.Close() //nolint:errcheck // test clean-up
	_, port, _ := net.SplitHostPort(theirs.Addr().String())
	clitest.WriteFile(t, m.Dir+"/docker-compose.yml", hostFile)
	clitest.WriteFile(t, m.Dir+"/key", "Zqxjkv3-file\n")
	m.With(t, "PORT="+port).Must(0, serviceTest("--compose", "worker", "--dry", "--timeout", "20s")...)
	out, _ := shell(m, "grep -rh -e Zqxjkv -e ^printed runs | sort -u")
	if out != "printed REDACTED REDACTED REDACTED\n" {
		t.Errorf("the run folders have:\n%s", out)
	}
	checkEngineEmpty(m)
}

// The image claims another architecture. Its program runs natively, so only the claim can deny SAFE.
func TestRealEngineServiceEmulated(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	const image = "mqlab-local/emulated"
	out, err := shell(m, `mkdir tmp && tar -cf layer.tar tmp &&
printf '{"architecture": "riscv64", "os": "linux", "config": {"WorkingDir": "/tmp"},
  "rootfs": {"type": "layers", "diff_ids": ["sha256:%.64s"]}}' "$(sha256sum layer.tar)" >config.json &&
echo '[{"Config": "config.json", "RepoTags": ["`+image+`:latest"], "Layers": ["layer.tar"]}]' >manifest.json &&
tar -c layer.tar config.json manifest.json | docker load`)
	if err != nil {
		t.Fatal(err, out)
	}
	defer docker(t, "rmi", image)
	out, _ = m.Must(clitest.ExitInconclusive, serviceTest("--image", image, "--only", "before the ack",
		"--", project.Program, "role", "consumer", "--lab", "rabbitmq/consumer-crash")...)
	if !strings.Contains(out, "\nINCONCLUSIVE: ") || !strings.Contains(out, "is for linux/riscv64 and runs emulated") {
		t.Error(out)
	}
}

// The requests come from inside the container, so the service publishes no port.
func TestRealEngineServiceGetsRequests(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	build := exec.CommandContext(t.Context(), "go", "build", "-o", m.Dir, "../../docs/examples/payment")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	must(t, build.Run())
	clitest.WriteFile(t, m.Dir+"/docker-compose.yml", `
services:
  shop:
    image: mqlab-local/mqlab:latest
    entrypoint: [/payment]
    working_dir: /tmp
    volumes: ["./payment:/payment:ro"]
`)
	out, _ := m.Must(1, "test", "--compose", "shop", "--broker", "rocketmq=simulated", "--create", "grants",
		"--request", "POST http://shop:8080/pay/{n}", "--probe", "shop.db: SELECT id FROM orders", "--only", "before publish")
	if !strings.Contains(out, "Result: stored, but its event was never published to grants") {
		t.Error(out)
	}
	checkEngineEmpty(m)
}

// sandboxFile has a worker that starts only if it has its mounts and its dependency.
const sandboxFile = `services:
  worker:
    image: ${MQLAB_IMAGE_RABBITMQ}
    working_dir: /data
    volumes: ["./data:/data", "./single:/single"]
    depends_on: [peer]
    command:
      - bash
      - -c
      - >-
        grep -q theirs older && grep -q theirs /single && echo ours >>older && echo ours >>/single &&
        { : </dev/tcp/pay.invalid/443; until : </dev/tcp/peer/7002; do sleep 0.1; done; } &&
        exec /.mqlab/mqlab role consumer --lab rabbitmq/consumer-crash
  peer:
    image: ${MQLAB_IMAGE_RABBITMQ}
    volumes: ["./data:/data"]
    environment: {HOME: /tmp}
    stop_signal: SIGKILL
    command:
      - bash
      - -c
      - >-
        echo peer >>/data/older &&
        exec erl -noshell -eval 'gen_tcp:listen(7002, [{backlog, 1000}]), timer:sleep(infinity).'
  agent:
    image: ${MQLAB_IMAGE_RABBITMQ}
    privileged: true
`

func TestRealEngineServiceInSandbox(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	must(t, os.Mkdir(m.Dir+"/data", 0o777))
	clitest.WriteFile(t, m.Dir+"/docker-compose.yml", sandboxFile)
	clitest.WriteFile(t, m.Dir+"/data/older", "theirs\n")
	clitest.WriteFile(t, m.Dir+"/single", "theirs\n")
	out, notes := m.Must(0, serviceTest("--compose", "worker", "--only", "after the ack", "--waive", "*", "--timeout", "30s")...)
	if t.Log(notes, out); strings.Count(notes, "sandbox  refused") != 1 || !strings.Contains(notes, "add --mock pay.invalid:443") {
		t.Error("want a single refusal")
	}
	if left, _ := shell(m, "cat single data/*"); left != "theirs\ntheirs\n" {
		t.Errorf("the user's files have %.100q", left)
	}
	if _, notes := m.Must(clitest.ExitEnvironment, serviceTest("--compose", "agent")...); !strings.Contains(notes, "has privileged") {
		t.Error(notes)
	}
	checkEngineEmpty(m)
}
