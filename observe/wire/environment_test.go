package wire

import (
	"slices"
	"strings"
	"testing"
)

// A program under test must not find another broker in any variable.
func TestEnvironment(t *testing.T) {
	amqp := Protocol{Port: 5672, Schemes: []string{"amqp", "amqps", "pyamqp"}, Names: []string{"RABBIT", "AMQP", "RMQ"}, KeepsPath: true}
	pulsar := Protocol{Port: 6650, Schemes: []string{"pulsar"}, Names: []string{"PULSAR"}, WebLookup: true}
	kafka := Protocol{Port: 9092, Schemes: []string{"kafka", "ssl", "kafka+ssl"}, Bare: true, Names: []string{"KAFKA", "BROKER"}}
	for _, c := range []struct {
		p           Protocol
		name, value string
		want        string
	}{
		{amqp, "CLOUD_URL", "amqps://me:secret@prod.example.com/vhost", "amqp://127.0.0.1:7000"},
		{amqp, "RABBIT_NODES", "one:5673,two:5673", "127.0.0.1:7000,127.0.0.1:7000"},
		{amqp, "RABBIT_HOST", "prod", "127.0.0.1"},
		{amqp, "RABBIT_PORT", "5673", "7000"},
		{amqp, "RABBITMQ_VHOST", "orders", "orders"},
		{amqp, "RABBITMQ_TRANSPORT", "tcp", "tcp"},
		{amqp, "DSN", "amqp://me:secret@prod/%2f/invoices?heartbeat=5", "amqp://127.0.0.1:7000/%2f/invoices?heartbeat=5"},
		{amqp, "CELERY_URL", "pyamqp://guest@prod//", "amqp://127.0.0.1:7000"},
		{amqp, "SPRING_RABBITMQ_ADDRESSES", "prod", "127.0.0.1:7000"},
		{amqp, "SPRING_APPLICATION_JSON", `{"rabbitmq": {"host": "prod", "port": 5673}, "redis": {"port": 1}}`, `{"rabbitmq": {"host": "127.0.0.1", "port": 7000}, "redis": {"port": 1}}`},
		{amqp, "RMQ_PORT", "5673", "7000"},
		{kafka, "KAFKA_BROKERS", "a,b", "127.0.0.1:7000"},
		{kafka, "KAFKA_METRICS_PORT", "9404", "9404"},
		{pulsar, "PULSAR_SERVICE_URL", "http://prod:8080", "pulsar://127.0.0.1:7000"},
		{pulsar, "PULSAR_ADMIN_URL", "http://prod:8080", "http://prod:8080"},
		{amqp, "OTHER", "host:80", "host:80"},
		{kafka, "KAFKA_BOOTSTRAP_SERVERS", "prod-1:9094,prod-2:9094", "127.0.0.1:7000,127.0.0.1:7000"},
		{kafka, "SERVERS", "prod:9092", "127.0.0.1:7000"},
		{kafka, "KAFKA_URL", "ssl://prod:9096", "127.0.0.1:7000"},
		{kafka, "KAFKA_SSL_URL", "kafka+ssl://one:9096,kafka+ssl://two:9096", "127.0.0.1:7000,127.0.0.1:7000"},
		{kafka, "KAFKA_SCHEMA_REGISTRY", "http://registry:8081", "http://registry:8081"},
		{kafka, "KAFKA_GROUP", "ledger", "ledger"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(c.name, c.value)
			e, err := c.p.Environment(7000, []string{"OWN=${broker.url}"})
			env, replaced := e.Variables, e.Replaced
			if err != nil {
				t.Fatal(err)
			}
			if !slices.Contains(env, c.name+"="+c.want) {
				t.Errorf("%s=%s is not %s, replaced: %s", c.name, c.value, c.want, replaced)
			}
			if said := slices.Contains(replaced, c.name); said != (c.value != c.want) {
				t.Errorf("replaced: %s", replaced)
			}
			if e.Told != strings.Contains(c.want, "7000") {
				t.Errorf("told is %v, replaced: %s", e.Told, replaced)
			}
			if own := "OWN=" + c.p.Schemes[0] + "://127.0.0.1:7000"; slices.Contains(env, own) == c.p.Bare {
				t.Errorf("%s: %v", own, c.p.Bare)
			}
		})
	}
}
