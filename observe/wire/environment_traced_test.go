package wire

import (
	"slices"
	"testing"
)

func TestTracingKeepsUnrelatedVariables(t *testing.T) {
	want := []string{"KAFKA_BROKERS=127.0.0.1:7000"}
	t.Setenv("KAFKA_BROKERS", "production:9093")
	for name, value := range map[string]string{"MQTT_BROKER_HOST": "mqtt", "METRICS_PORT": "9092", "KAFKA_TOPICS": "orders:3"} {
		t.Setenv(name, value)
		want = append(want, name+"="+value)
	}
	p := Protocol{Port: 9092, Bare: true, Schemes: []string{"kafka"}, Names: []string{"KAFKA", "BROKER"}}
	e, err := p.TracedEnvironment(7000, nil)
	for _, variable := range want {
		if err != nil || !slices.Contains(e.Variables, variable) {
			t.Errorf("%s is missing (%v); replaced: %v", variable, err, e.Replaced)
		}
	}
}
