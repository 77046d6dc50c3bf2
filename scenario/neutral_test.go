package scenario

import (
	"testing"

	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/scenario/source"
)

func TestTranslateName(t *testing.T) {
	t.Parallel()
	c := catalogueOf(t, map[string]string{
		"labs/any/x.yaml":       "destination: {name: a.b, dlq: {name: a.dead}}",
		"labs/any/program.yaml": "destination: {name: a.b}\nsteps: [{name: p, command: [p]}]",
	})
	for id, want := range map[string]string{
		"rabbitmq/x":     "{queue: a.b, dlq: {queue: a.dead}}",
		"kafka/x":        "{topic: a.b, dlq: {topic: a.dead}}",
		"rocketmq/x":     "{topic: a-b, dlq: {topic: a-dead}}",
		"pulsar/x":       "{topic: a-b, dlq: {topic: a-dead}}",
		"pulsar/program": "{topic: a.b}",
	} {
		if got := source.Flow(mustLoad(t, c, id).Scenario.Destination); got != want {
			t.Errorf("%s: got %s, want %s", id, got, want)
		}
	}
}

func TestNameWithQueue(t *testing.T) {
	t.Parallel()
	const text = "summary: s\ndestination: {name: a, queue: b}\nsteps: [{name: setup}]\n"
	checkMistake(t, text, labOf(t, text).Check(rabbitmq.Driver{}), "name cannot be combined with queue", "b")
}
