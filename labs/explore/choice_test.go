//go:build linux && (amd64 || arm64)

package explore

import (
	"context"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/history"
)

func TestChoice(t *testing.T) {
	t.Parallel()
	only, duplicated := []string{"Before the ack"}, []string{"duplicated"}
	accepting := func(line string) history.Choice { return history.Choice{Only: only, Accept: []string{line}} }
	neverStrikes := history.Choice{Only: []string{"at a write after its ack"}}
	atPublish := history.Choice{Only: []string{"before publish"}, Allow: duplicated}
	for name, c := range map[string]struct {
		program string
		choice  history.Choice
		verdict assert.Outcome
		cause   cause
	}{
		"a part":             {"idempotent", history.Choice{Only: only}, safe, none},
		"no such fault":      {"idempotent", history.Choice{Only: append(only, "nonesuch")}, assert.Inconclusive, none},
		"nothing has struck": {"idempotent", neverStrikes, assert.Inconclusive, none},
		"allowed":            {"appends", history.Choice{Allow: duplicated}, safe, redone},
		"accepted":           {"appends", accepting("duplicated: before the ack"), safe, redone},
		"another outcome":    {"appends", accepting("lost: before the ack"), notSafe, redone},
		"a loss behind a duplicate": {
			"duplicate-without-event", atPublish, notSafe, eventLost,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newTest(t, c.program)
			test.Setup.Choice = c.choice
			test.Setup.Choice.Skip = beyondCrashes()
			expectRecorded(t, test, c.verdict).expectCauses(t, c.cause)
		})
	}
}

func TestCreateMakesOutputTopics(t *testing.T) {
	t.Parallel()
	test := newTopicTest(t, "pulsar/idempotent")
	test.Setup.Choice.Dry, test.Lab.Scenario.Test.Create = true, []string{"events"}
	expect(t, test, safe)
	p, err := test.Driver.OpenProducer(t.Context(), test.Broker.Origin().Address,
		brokers.Destination{Topic: "events"}, brokers.ProducerOptions{})
	if err != nil {
		t.Fatal(err)
	}
	succeed(t, p.Close(t.Context()))
}

// singleThread is a program whose only thread always seems to stand at a write.
type singleThread struct{ launch.Process }

func (p singleThread) Idle() (idle, alone bool) {
	idle, _ = p.Process.Idle()
	return idle, true
}

type singleThreadLauncher struct{ Launcher }

func (l singleThreadLauncher) Start(ctx context.Context, o launch.Options) (launch.Process, error) {
	p, err := l.Launcher.Start(ctx, o)
	return singleThread{p}, err
}

func TestPublishStaysHeldWhileTheOnlyThreadWrites(t *testing.T) {
	t.Parallel()
	test := newTopicTest(t, "kafka/event-not-awaited")
	settings := test.Lab.Scenario.Test
	test.Setup.Replay, settings.Faults = true, []labs.Injection{{Halt: labs.Strike{After: "ack", SlowPublish: true}}}
	engine := test.engine(&test.Lab.Scenario, surround(&test.Lab.Scenario), settings.Command, test.reserve)
	open := engine.Open
	engine.Open = func(ctx context.Context, w wire.Watcher) (Launcher, error) {
		l, err := open(ctx, w)
		return singleThreadLauncher{l}, err
	}
	judgeResult(t, need(engine.Run(t.Context()))(t)).expectCauses(t, eventLost)
}
