package container_test

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

// serviceFile has a broker that cannot start, and a dependency without which the worker cannot write.
const serviceFile = `services:
  worker:
    image: mqlab-local/mqlab:latest
    command: role consumer --lab rabbitmq/${LAB}
    user: "1234"
    working_dir: /data
    volumes: ["data:/data"]
    depends_on:
      queue: {condition: service_healthy}
      migrate: {condition: service_completed_successfully}
  migrate:
    image: ${MQLAB_IMAGE_RABBITMQ}
    command: [sh, -c, 'mode=777; touch /data/ready && chmod $$mode /data']
    volumes: ["data:/data"]
  queue:
    image: 127.0.0.1:1/rabbitmq:4
volumes:
  data: {name: "${VOLUME}"}
`

func serviceTest(more ...string) []string {
	return append([]string{"test", "--wait", "10s", "--env", "MQLAB_BROKER_URL=${broker.url}", "--probe", "orders.db: SELECT order_id FROM orders", "--broker", "simulated",
		"--queue", "orders.crash", "--message", `{"messageId":"m-{n}","aggregateId":"order-{n}","payload":{"orderId":"order-{n}","customerId":"c","amount":1,"currency":"CNY"}}`}, more...)
}

func TestRealEngineServiceInCompose(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	volume := "mqlab-test-" + rand.Text()
	docker(t, "volume", "create", volume)
	defer docker(t, "volume", "rm", volume) // fails if mqlab has removed the user's volume
	for name, text := range map[string]string{"docker-compose.yml": serviceFile, ".env": "LAB=ack-first-crash\nVOLUME=" + volume} {
		if err := os.WriteFile(filepath.Join(m.Dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	out, _ := m.Must(1, serviceTest("--compose", "worker", "--only", "after the ack")...)
	_, lab, _ := strings.Cut(out, "Reproduce: mqlab run ")
	lab, _, _ = strings.Cut(lab, "\n")
	m.Must(1, "run", lab, "--broker", "simulated")
	if _, stderr := m.Must(clitest.ExitEnvironment, serviceTest("--compose", "wroker")...); !strings.Contains(stderr, "its services: migrate, queue, worker") {
		t.Error(stderr)
	}
	checkEngineEmpty(m)
}

func TestRealEngineServiceInImage(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	out, _ := m.Must(0, serviceTest("--image", "mqlab-local/mqlab:latest", "--", "role", "consumer", "--lab", "rabbitmq/consumer-crash")...)
	if !strings.Contains(out, "\nSAFE") {
		t.Error(out)
	}
	checkEngineEmpty(m)
}

// The worker also checks that it has the user and the capabilities of its compose file.
func TestRealEngineServiceIsComparedWithAReference(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	if err := os.CopyFS(m.Dir, os.DirFS("testdata/shop")); err != nil {
		t.Fatal(err)
	}
	out, said := m.Must(1, "test", "--compose", "worker", "--message", `{"id": "order-{n}", "amount": 40}`, "--only", "before UPDATE")
	for _, want := range []string{"from the image of the service db", "mqlab test --queue orders", "> worker/worker.py:", "+ totals.amount  40"} {
		if !strings.Contains(said+out, want) {
			t.Errorf("%q is missing in:\n%s%s", want, said, out)
		}
	}
	if latest, err := os.ReadFile(filepath.Join(m.Dir, "latest.txt")); string(latest) != "none\n" {
		t.Errorf("the mounted file has %q, %v", latest, err)
	}
	_, said = m.With(t, "BROKEN=1").Must(clitest.ExitEnvironment, "test", "--compose", "worker", "--queue", "orders", "--message", "{n}")
	if !strings.Contains(said, "the service db has failed: Exited (7)") || !strings.Contains(said, "the disk is broken") {
		t.Error(said)
	}
	checkEngineEmpty(m)
}

// bindFile has a dependency that reads an init script through each kind of mount, and writes to every
// folder that it can. The user's own container runs on the folder store, so the dependency must get it empty.
const bindFile = `services:
  worker:
    image: mqlab-local/mqlab:latest
    command: role consumer --lab rabbitmq/consumer-crash
    working_dir: /work
    volumes: ["./out:/work"]
    depends_on:
      db: {condition: service_completed_successfully}
  db:
    image: ${MQLAB_IMAGE_RABBITMQ}
    command:
      - sh
      - -c
      - >-
        touch /init/x /long/x /bound/x /from/x; cat /init/1.sql /long/1.sql /bound/1.sql /from/1.sql &&
        test ! -e /var/lib/db/rows && test ! -e /data/rows && touch /var/lib/db/x /data/x /new/x
    volumes_from: [holder]
    volumes:
      - ./store:/var/lib/db
      - ./init:/init
      - ./new:/new
      - {type: bind, source: ./init, target: /long}
      - bound-init:/bound
      - bound-store:/data
  holder:
    image: ${MQLAB_IMAGE_RABBITMQ}
    command: ["true"]
    volumes: ["./init:/from"]
volumes:
  bound-init: {driver: local, driver_opts: {type: none, o: bind, device: ./init}}
  bound-store: {driver: local, driver_opts: {type: none, o: bind, device: ./store}}
`

func TestRealEngineServiceLeavesTheUsersFoldersAlone(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	for name, text := range map[string]string{"docker-compose.yml": bindFile, "store/rows": "", "init/1.sql": ""} {
		path := filepath.Join(m.Dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(text), 0o666)); err != nil {
			t.Fatal(err)
		}
	}
	theirs := "mqlab-test-" + rand.Text()
	docker(t, "run", "--detach", "--name", theirs, "--volume", m.Dir+"/store:/x", os.Getenv("MQLAB_IMAGE_RABBITMQ"), "sleep", "600")
	defer docker(t, "rm", "--force", theirs)
	m.Must(0, serviceTest("--compose", "worker", "--dry")...)
	for _, name := range []string{"out", "store/x", "init/x", "new"} {
		if _, err := os.Stat(filepath.Join(m.Dir, name)); err == nil {
			t.Errorf("the test has created %s", name)
		}
	}
	checkEngineEmpty(m)
}
