package compose_test

import (
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/kafka"
	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

// testOn returns the arguments that test a consumer without a duplicate check on the broker at an address.
func testOn(at brokers.Address, m *clitest.CLI, lab string, flags ...string) []string {
	args := append([]string{
		"test", "--broker", at.Secret(), "--only", "before the ack", "--fail-fast", "--no-lines", "--wait", "5s",
		"--env", "MQLAB_BROKER_URL=" + at.Scheme() + "://${broker.host}:${broker.port}", "--message",
		`{"messageId":"m-{n}","aggregateId":"order-{n}","payload":{"orderId":"order-{n}","customerId":"c","amount":1,"currency":"CNY"}}`,
	}, flags...)
	return append(args, "--", m.Path, "role", "consumer", "--lab", lab)
}

// manage makes a request to RabbitMQ's management API, and returns the answer.
func manage(t *testing.T, at brokers.Address, method, path, body string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, at.URL().Query().Get("management")+"/api/"+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	password, _ := at.URL().User.Password()
	request.SetBasicAuth(at.URL().User.Username(), password)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close() //nolint:errcheck // read-only
	answer, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode >= http.StatusMultipleChoices {
		t.Fatalf("%s %s: %s %s %v", method, path, response.Status, answer, err)
	}
	return string(answer)
}

func TestATestOnTheUsersRabbitMQGetsItsOwnVirtualHost(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	if _, err := exec.LookPath("/usr/lib/rabbitmq/bin/rabbitmq-server"); err != nil {
		t.Skip("RabbitMQ is not installed; run scripts/install-brokers.sh")
	}
	at := m.UpWith("rabbitmq", "native")
	manage(t, at, http.MethodPut, "queues/%2F/orders.crash", `{"durable": true}`)
	manage(t, at, http.MethodPut, "exchanges/%2F/shop", `{"type": "topic", "durable": true}`)
	manage(t, at, http.MethodPost, "bindings/%2F/e/shop/q/orders.crash", `{"routing_key": "order.paid"}`)
	manage(t, at, http.MethodPost, "exchanges/%2F/shop/publish",
		`{"routing_key": "order.paid", "payload": "a real order", "payload_encoding": "string", "properties": {}}`)
	// A killed test has left this virtual host.
	manage(t, at, http.MethodPut, "vhosts/mqlab-left", "{}")
	clitest.WriteFile(t, fmt.Sprintf("%s/state/loans/amqp-127.0.0.1-%s/mqlab-left", m.Dir, at.URL().Port()), "")

	out, notes := m.Must(1, testOn(at, m, "rabbitmq/no-dedupe-crash", "--queue", "orders.crash")...)
	if !strings.Contains(out, "DUPLICATED") || !strings.Contains(notes, "a temporary virtual host") || !strings.Contains(notes, "--exchange shop") {
		t.Errorf("the test has not used a copy of the user's bindings:\n%s%s", notes, out)
	}
	if left := manage(t, at, http.MethodGet, "vhosts", ""); strings.Contains(left, "mqlab-") {
		t.Errorf("a virtual host is left: %s", left)
	}
	got := manage(t, at, http.MethodPost, "queues/%2F/orders.crash/get", `{"count": 9, "ackmode": "ack_requeue_false", "encoding": "auto"}`)
	if strings.Count(got, `"payload":`) != 1 || !strings.Contains(got, `"redelivered":false`) {
		t.Errorf("the user's queue has %s", got)
	}
}

func TestATestLeavesASharedKafkaAlone(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	at := m.Up("kafka")
	test := func(want string, flags ...string) {
		t.Helper()
		flags = append(flags, "--topic", "orders.crash", "--group", "orders.crash-group")
		if out, notes := m.Must(1, testOn(at, m, "kafka/no-dedupe-crash", flags...)...); !strings.Contains(notes, want) {
			t.Errorf("the notes lack %q:\n%s%s", want, notes, out)
		}
	}
	test("add --disposable")
	test("emptied after each run", "--disposable")

	driver, topic := kafka.Driver{}, brokers.Destination{Topic: "real-orders", Group: "shop"}
	if err := driver.Prepare(t.Context(), at, topic); err != nil {
		t.Fatal(err)
	}
	test("it has the topic real-orders", "--disposable")
	if left, err := driver.Occupant(t.Context(), at); left != "the topic real-orders" {
		t.Errorf("the broker has %q: %v", left, err)
	}
}
