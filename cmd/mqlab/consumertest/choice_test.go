//go:build linux && amd64

package consumertest

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/source"
)

func TestChoice(t *testing.T) {
	t.Parallel()
	only, duplicated := []string{"Before the ack"}, []string{"duplicated"}
	for name, c := range map[string]struct {
		program string
		choice  Choice
		verdict assert.Outcome
		says    string
	}{
		"a part is never SAFE":    {"idempotent", Choice{Only: only}, safe, "PASSED: 1 of 1 faults"},
		"no such fault":           {"idempotent", Choice{Only: []string{"before the ack", "nonesuch"}}, assert.Inconclusive, `faults named "nonesuch" were not tried`},
		"nothing has struck":      {"idempotent", Choice{Only: []string{"at a write after its ack"}}, assert.Inconclusive, "no such fault has struck"},
		"allowed":                 {"appends", Choice{Allow: duplicated}, safe, "PASSED: "},
		"accepted":                {"appends", Choice{Only: only, Accept: []string{"duplicated: before the ack"}}, safe, "duplicated (tolerated by --accept)"},
		"another outcome":         {"appends", Choice{Only: only, Accept: []string{"lost: before the ack"}}, notSafe, "1 of 1 faults duplicated"},
		"a loss behind duplicate": {"duplicate-without-event", Choice{Only: []string{"before publish"}, Allow: duplicated}, notSafe, "lost a message"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newTest(t, c.program)
			test.Choice = c.choice
			if got := expect(t, test, c.verdict).Summary; !strings.Contains(got, c.says) {
				t.Errorf("the summary lacks %q", c.says)
			}
		})
	}
}

func TestReadKnown(t *testing.T) {
	t.Parallel()
	got, err := ReadKnown(source.File{Text: "\ufeff# why\r\n\r\n LOST :  before write a.db: COMMIT \r\n"})
	if err != nil || !slices.Equal(got, []string{"lost: before write a.db: COMMIT"}) {
		t.Errorf("%q, %v", got, err)
	}
	if _, err := ReadKnown(source.File{Path: "known", Text: "\nstuck: on delivery"}); err == nil || !strings.HasPrefix(err.Error(), "known:2:1: expected") {
		t.Errorf("an accepted stuck program: %v", err)
	}
}

func TestCreateMakesOutputTopics(t *testing.T) {
	t.Parallel()
	test := newTopicTest(t, "pulsar/idempotent")
	test.Dry, test.Lab.Scenario.Test.Create = true, []string{"events"}
	expect(t, test, safe)
	p, err := test.Driver.OpenProducer(t.Context(), test.Broker.Origin().Address, brokers.Destination{Topic: "events"}, brokers.ProducerOptions{})
	if err != nil {
		t.Fatal(err)
	}
	check(p.Close(t.Context()))
}

// singleThread is a program whose only thread always seems to stand at a write.
type singleThread struct{ launch.Process }

func (p singleThread) Idle() (idle, alone bool) {
	idle, _ = p.Process.Idle()
	return idle, true
}

func TestPublishStaysHeldWhileTheOnlyThreadWrites(t *testing.T) {
	t.Parallel()
	s := must(newTopicTest(t, "kafka/event-not-awaited").run(t.Context(), func(s *session, ctx context.Context) error {
		s.locked(func() { s.program.Process = singleThread{s.program.Process} })
		return s.replay(ctx, []labs.Injection{{Halt: labs.Strike{After: "ack", SlowPublish: true}}})
	}))
	if f := s.trials[1].finding; f.Cause != eventLost.word {
		t.Errorf("%+v", f)
	}
}
