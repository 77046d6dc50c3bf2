package compose_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

// TestKeptBroker covers up, status, logs, adoption by a run, and down.
func TestKeptBroker(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	m.Up("rabbitmq")
	for _, word := range []string{"simulated", "embedded"} {
		m.Must(0, "broker", "up", "rabbitmq", "--broker", word)
	}
	if b, err := os.ReadFile(m.Dir + "/state/kept/rabbitmq.json"); !strings.Contains(string(b), `"provider":"embedded"`) {
		t.Errorf("the record lacks the released provider name: %s, %v", b, err)
	}
	if out, _ := m.Must(0, "broker", "up", "rabbitmq"); !strings.Contains(out, "is already running") {
		t.Errorf("up twice: %s", out)
	}
	m.Must(clitest.ExitEnvironment, "broker", "up", "rabbitmq", "--broker", "native")
	if out, _ := m.Must(0, "broker", "status"); !strings.Contains(out, "rabbitmq  simulated ") {
		t.Errorf("status: %s", out)
	}
	m.Must(0, "broker", "logs", "rabbitmq")
	if out, _ := m.Must(0, "run", "rabbitmq/basic"); !strings.Contains(out, "broker: simulated") {
		t.Errorf("a run did not adopt the kept broker: %s", out)
	}
	m.Must(0, "broker", "down", "rabbitmq")
	if out, _ := m.Must(0, "broker", "down", "rabbitmq"); !strings.Contains(out, "no rabbitmq is kept running") {
		t.Errorf("down twice: %s", out)
	}
	m.AwaitExit()
}

// A corrupt record affects only its own product.
func TestUnreadableRecord(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	m.Up("rabbitmq")
	if err := os.WriteFile(m.Dir+"/state/kept/kafka.json", []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	out, stderr := m.Must(clitest.ExitEnvironment, "broker", "status")
	if !strings.Contains(out, "rabbitmq  simulated ") || !strings.Contains(out, "kafka     (unknown, see below)") || !strings.Contains(stderr, "remove the file") {
		t.Errorf("status: %s%s", out, stderr)
	}
}

// Of two concurrent `broker up` commands, the loser removes its broker.
func TestTwoUpAtOnce(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	var cs []*exec.Cmd
	for range 2 {
		c, _ := m.Start("broker", "up", "rabbitmq", "--broker", "simulated")
		cs = append(cs, c)
	}
	for _, c := range cs {
		c.Wait() //nolint:errcheck // either command may lose
	}
	clitest.Eventually(t, "one guard and one broker run", func() bool { return len(m.Processes()) == 2 })
	m.Must(0, "broker", "down", "rabbitmq")
	clitest.Eventually(t, "everything ends", func() bool { return len(m.Processes()) == 0 })
}

// TestChoices covers the values of --broker.
func TestChoices(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"--broker", "simulated"}, 0, "broker: simulated"},
		{[]string{"--broker", "rabbitmq=simulated", "--json", "-"}, 0, `"provider": "embedded"`},
		{[]string{"--broker", "rabbitmq=embedded"}, 0, "broker: simulated"},
		{[]string{"--broker", "native", "--broker", "rabbitmq=embedded"}, 0, "broker: simulated"},
		{[]string{"--broker", "nats=embedded"}, clitest.ExitUsage, "no provider is named"},
		{[]string{"--broker", m.Up("kafka").String()}, clitest.ExitUsage, "the address is for kafka, but no kafka lab is selected"},
		{[]string{"--broker", "rabbitmq=nonsense"}, clitest.ExitUsage, `no provider is named "nonsense"`},
	} {
		stdout, stderr, code := m.Run(append([]string{"run", "rabbitmq/basic"}, c.args...)...)
		if code != c.code || !strings.Contains(stdout+stderr, c.want) {
			t.Errorf("%v: exit %d, want %d with %q\n%s%s", c.args, code, c.code, c.want, stdout, stderr)
		}
	}
	m.Env = append(m.Env, "MQLAB_BROKER=embedded")
	if out, _ := m.Must(0, "run", "rabbitmq/basic"); !strings.Contains(out, "broker: simulated") {
		t.Errorf("MQLAB_BROKER=embedded: %s", out)
	}
}

func TestMain(m *testing.M) {
	defer clitest.Cleanup()
	m.Run()
}
