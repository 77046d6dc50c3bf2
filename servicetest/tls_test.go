//go:build linux && (amd64 || arm64)

package servicetest

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	kafkatap "github.com/mqlab/mqlab/brokers/kafka/tap"
	pulsartap "github.com/mqlab/mqlab/brokers/pulsar/tap"
	"github.com/mqlab/mqlab/brokers/rabbitmq/tap"
	rockettap "github.com/mqlab/mqlab/brokers/rocketmq/tap"
	"github.com/mqlab/mqlab/brokers/standin"
	fakepulsar "github.com/mqlab/mqlab/brokers/standin/pulsar"
	fakerocket "github.com/mqlab/mqlab/brokers/standin/remoting"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
)

// brokerCA issues the certificates of the test's brokers.
var brokerCA certifier

type certifier struct{ *wire.Authority }

func (c certifier) Certificate(string) (*tls.Certificate, error) { return c.Issue() }
func (certifier) Trusted()                                       {}

// trustBrokerCA must run before the first TLS connection, which loads the system's roots.
func trustBrokerCA() (remove func(), err error) {
	dir, err := os.MkdirTemp("", "broker-ca-")
	remove = func() { _ = os.RemoveAll(dir) } // a temporary folder
	if err == nil {
		brokerCA.Authority, err = wire.NewAuthority()
	}
	if err != nil {
		return remove, err
	}
	file, text := dir+"/ca.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: brokerCA.Root().Raw})
	return remove, errors.Join(os.WriteFile(file, text, 0o600), os.Setenv("SSL_CERT_FILE", file))
}

func brokerAt(address string, release func() error) (fakeBroker, error) {
	parsed, err := brokers.ParseAddress(address)
	return fakeBroker{address: parsed, close: sync.OnceValue(release)}, err
}

// behindTLS puts each broker of a test behind TLS.
func behindTLS(t *testing.T, test *Test, protocol func() wire.Protocol) {
	t.Helper()
	start := test.NewBroker
	useBrokers(t, test, protocol, func(ctx context.Context) (fakeBroker, error) {
		plain, p, err := start(ctx)
		if err != nil {
			return fakeBroker{}, err
		}
		p.Certifier = brokerCA
		u := must(url.Parse(plain.Origin().Address.Secret()))
		front := must(wire.ListenAt(context.WithoutCancel(ctx), 0, p, &url.URL{Host: u.Host}, wire.Unwatched{}))
		u.Host, u.RawQuery = fmt.Sprint("127.0.0.1:", front.Port()), u.RawQuery+"&tls=true"
		return brokerAt(u.String(), func() error {
			front.Close()
			return plain.Release()
		})
	})
}

// expectCrashBeforeAck checks the outcome of a single fault.
func expectCrashBeforeAck(t *testing.T, test *Test, want evidence.Outcome) {
	t.Helper()
	if got := replay(t, test, scenario.Strike{Moment: scenario.Moment{Before: "ack"}}).findings[1]; got.Outcome != want || got.Where == "" {
		t.Errorf("%+v, want %s", got, want)
	}
}

func expectRefusal(t *testing.T, test *Test, reason string) {
	t.Helper()
	if got := expect(t, test, assert.Inconclusive).findings[0].Reason; !strings.Contains(got, reason) {
		t.Errorf("the reason lacks %q", reason)
	}
}

func TestTLSOnRabbitMQ(t *testing.T) {
	t.Parallel()
	for _, address := range []string{"app:secret@rabbitmq", "mq.example.invalid:31234"} {
		test := newTest(t, "appends", "TLS=1", "ADDRESS="+address)
		behindTLS(t, test, tap.Protocol)
		expectCrashBeforeAck(t, test, evidence.Duplicated)
	}
}

func TestProgramWithItsOwnCAFile(t *testing.T) {
	t.Parallel()
	withCA := func(file string) *Test {
		test := newTest(t, "appends", "TLS=1")
		test.Lab.Scenario.Test.Command = []string{"env", "SSL_CERT_FILE=" + file, os.Args[0]}
		return test
	}
	expectRefusal(t, withCA(os.DevNull), launch.ErrDistrust.Error())
	expectCrashBeforeAck(t, withCA("${broker.ca}"), evidence.Duplicated)
}

func TestTLSAndTokenOnPulsar(t *testing.T) {
	t.Parallel()
	test := newTopicTest(t, "pulsar/appends", "TLS=1")
	simulate(t, test, fakepulsar.Open, standin.Options{Password: "token"}, pulsartap.Protocol)
	behindTLS(t, test, pulsartap.Protocol)
	expectCrashBeforeAck(t, test, evidence.Duplicated)
}

func TestTLSAndAccessKeyOnRocketMQ(t *testing.T) {
	t.Parallel()
	test := newTopicTest(t, "rocketmq/idempotent", "TLS=1")
	simulate(t, test, fakerocket.Open, standin.Options{User: "key", Password: "secret"}, rockettap.Protocol)
	expectCrashBeforeAck(t, test, evidence.Once)
}

// secureCluster has three Kafka brokers that insist on TLS and SCRAM.
func secureCluster(context.Context) (fakeBroker, error) {
	cluster := must(kfake.NewCluster(kfake.NumBrokers(3), kfake.SeedTopics(3, queue), kfake.EnableSASL(),
		kfake.Superuser("SCRAM-SHA-256", "admin", "secret"), kfake.Superuser("SCRAM-SHA-512", "app", "right"),
		kfake.BrokerConfigs(map[string]string{"group.initial.rebalance.delay.ms": "0"}),
		kfake.TLS(&tls.Config{Certificates: []tls.Certificate{*must(brokerCA.Issue())}})))
	return brokerAt("kafka://admin:secret@"+cluster.ListenAddrs()[0]+"?tls=true&sasl=scram-sha-256", func() error {
		cluster.Close()
		return nil
	})
}

func TestKafkaLogins(t *testing.T) {
	t.Parallel()
	const known = "app:right"
	for name, c := range map[string]struct {
		env     string
		cluster bool
		login   string
		refusal string
	}{
		"none, on a secure cluster": {cluster: true},
		"any PLAIN login":           {env: "PLAIN=any TLS=1 ADDRESS=kafka:9093"},
		"SCRAM passed through":      {env: "SCRAM=right TLS=1", cluster: true},
		"SCRAM with --login":        {env: "SCRAM=right", login: known},
		"SCRAM with another login":  {env: "SCRAM=wrong", login: known, refusal: "differs from --login"},
		"SCRAM without --login":     {env: "SCRAM=right", refusal: "pass --login USER:PASSWORD"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newTopicTest(t, "kafka/appends", strings.Fields(c.env)...)
			if c.cluster {
				useBrokers(t, test, kafkatap.Protocol, secureCluster)
			}
			test.Protocol.Login = c.login
			if c.refusal != "" {
				expectRefusal(t, test, c.refusal)
				return
			}
			expectCrashBeforeAck(t, test, evidence.Duplicated)
		})
	}
}
