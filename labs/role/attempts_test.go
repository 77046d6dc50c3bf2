package role

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
)

// withDeadLetters is like scenario, but with a different destination.
func withDeadLetters(destination string) string {
	text := strings.Replace(scenarioOf(""), "{queue: orders.crash}", "{queue: orders.crash, "+destination+"}", 1)
	return strings.Replace(text, "  - {name: inspect-db}", "  - {name: redrive}\n  - {name: inspect-db}", 1)
}

func TestAttempts(t *testing.T) {
	const twice = "retry: {}, dlq: {}, max-attempts: 2"
	failing := []gate.Checkpoint{gate.AfterDelivery, gate.BeforeRetry, gate.AfterDelivery, gate.BeforeDLQ, gate.AfterDLQ}
	tests := map[string]struct {
		destination string
		set         func(*stage)
		code        int
		words       []string
		asked       []string
		passes      []gate.Checkpoint
		dead        int
	}{
		"two attempts": {destination: twice, passes: failing, dead: 1,
			words: []string{"received", "business_failed", "retry", "received", "business_failed", "poison_to_dlq", "done"},
			asked: []string{opened, "send order-poison to orders.crash-retry attempt=2", "ack order-poison", "send order-poison to orders.crash-dlq attempt=2", "ack order-poison", "close"}},
		"one attempt": {destination: "dlq: {}, max-attempts: 1", passes: []gate.Checkpoint{gate.AfterDelivery, gate.BeforeDLQ, gate.AfterDLQ}, dead: 1,
			words: []string{"received", "business_failed", "poison_to_dlq", "done"},
			asked: []string{opened, "send order-poison to orders.crash-dlq attempt=1", "ack order-poison", "close"}},
		"attempts that the broker counts": {destination: "dlq: {}, max-attempts: 2",
			set:    func(st *stage) { st.broker.counts = true },
			passes: failing, dead: 1,
			words: []string{"received", "business_failed", "retry", "received", "business_failed", "poison_to_dlq", "done"},
			asked: []string{opened, "nack order-poison requeue=true", "send order-poison to orders.crash-dlq attempt=1", "ack order-poison", "close"}},
		"dead letters that the broker makes": {destination: "queue-type: quorum, dlq: {by: broker}, max-attempts: 2",
			set: func(st *stage) {
				st.broker.nackErr = fmt.Errorf("nack: %w", brokers.ErrConnectionLost) // ends an otherwise endless loop
			},
			code: ExitConnectionLost, passes: []gate.Checkpoint{gate.AfterDelivery},
			words: []string{"received", "business_failed", "failed"},
			asked: []string{opened, "nack order-poison requeue=true", "close"}},
		"no way to the dead letters": {destination: twice,
			set:  func(st *stage) { st.broker.openErr = fmt.Errorf("%w: %w", brokers.ErrRefused, brokers.ErrNotFound) },
			code: ExitRefused, words: []string{"failed"}, asked: nil},
		"the dead letter is refused": {destination: "dlq: {}, max-attempts: 1",
			set:  func(st *stage) { st.broker.sendErr = brokers.ErrRefused },
			code: ExitRefused, passes: []gate.Checkpoint{gate.AfterDelivery, gate.BeforeDLQ},
			words: []string{"received", "business_failed", "failed"}, asked: []string{opened, "close"}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			st := newStage(t, withDeadLetters(tt.destination))
			st.deliver("poison-message")
			if tt.set != nil {
				tt.set(st)
			}
			if code := st.run("consumer"); code != tt.code {
				t.Errorf("exited with %d, want %d: %s", code, tt.code, st.errs)
			}
			st.wantWords(tt.words...)
			if asked := slices.Compact(st.broker.asked()); !slices.Equal(asked, tt.asked) {
				t.Errorf("broker requests: %q, want %q", asked, tt.asked)
			}
			if got := st.arrivals(); !slices.Equal(got, tt.passes) {
				t.Errorf("passed checkpoints %v, want %v", got, tt.passes)
			}
			if len(st.broker.dead) != tt.dead {
				t.Errorf("%d dead letters, want %d", len(st.broker.dead), tt.dead)
			}
		})
	}
}

// Each dead letter is redriven once with its attempt count reset, and is acknowledged after
// the broker has the copy.
func TestRedrive(t *testing.T) {
	st := newStage(t, withDeadLetters("dlq: {}, max-attempts: 1"))
	st.deliver("order-1001", "order-1002")
	st.broker.dead, st.broker.queue = st.broker.queue, nil
	for i := range st.broker.dead {
		st.broker.dead[i].m = st.broker.dead[i].m.ForAttempt(3)
	}
	if code := st.run("redrive"); code != 0 {
		t.Fatalf("exited with %d: %s", code, st.errs)
	}
	st.wantWords("redriven", "redriven", "done")
	once := []gate.Checkpoint{gate.BeforePublish, gate.BeforeConfirm, gate.AfterConfirm, gate.BeforeAck, gate.AfterAck}
	if got, want := st.arrivals(), slices.Repeat(once, 2); !slices.Equal(got, want) {
		t.Errorf("passed checkpoints %v, want %v", got, want)
	}
	if len(st.broker.dead) != 0 || len(st.broker.queue) != 2 || st.broker.queue[0].m.Attempt() != 1 {
		t.Errorf("remaining dead letters: %v, queue: %v", st.broker.dead, st.broker.queue)
	}
	if l := st.lines("done")[0]; l.Prefix != "redrive" || l.Get("redriven") != "2" {
		t.Errorf("the last line is %s", l)
	}
}
