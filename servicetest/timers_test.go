//go:build linux && (amd64 || arm64)

package servicetest

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

// longDelay is far more than a fault takes on a busy machine.
const longDelay = time.Minute

// The slow service answers in two pieces.
const untilHead, untilBody = 100 * time.Millisecond, 200 * time.Millisecond

func init() {
	// The last step follows the probed work, and no nudge makes it come sooner. The handler is so slow that
	// the last step of one message falls into the middle of the next message's pause.
	sleepers["ends-by-the-wall-clock"] = func(c consumer) {
		c.once(func(id string) {
			time.Sleep(250 * time.Millisecond)
			check(appendOnce(id))
			go byTheWallClock(600*time.Millisecond, func() { claim(id) })
		})
	}
	// The relay gives up on an event if its timeout fires before the answer is even due. A busy machine can cause a later one.
	sleepers["calls-a-slow-service"] = func(c consumer) {
		c.outbox(500*time.Millisecond, func(id string) {
			due := time.Now().Round(0).Add(untilHead + untilBody) // by the wall clock
			if callService(id) == nil {
				check(appendOnce(id))
			} else if time.Now().After(due) {
				return
			}
			claim(id)
		})
	}
	// After an error, both the relay and a timer that reads the time of day repeat the work.
	sleepers["retries-twice"] = func(c consumer) {
		c.outbox(700*time.Millisecond, func(id string) {
			if tryAppend(id) == nil {
				claim(id)
				return
			}
			go byTheWallClock(1500*time.Millisecond, func() { appendLine("ledger", id) })
		})
	}
	sleepers["retries-after-a-minute"] = func(c consumer) {
		c.declare("retry", amqp.Table{"x-message-ttl": longDelay.Milliseconds(), "x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue})
		c.each(1, func(o order) {
			if tryAppend(o.id) != nil {
				c.publish("retry", o.id)
			}
			o.ack()
		})
	}
}

func callService(id string) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	answer, err := http.DefaultClient.Do(must(http.NewRequestWithContext(ctx, "GET", os.Getenv("SERVICE")+id, nil)))
	if err != nil {
		return err
	}
	_, err = io.ReadAll(answer.Body)
	return errors.Join(err, answer.Body.Close())
}

// byTheWallClock is a timer that reads the time of day.
func byTheWallClock(delay time.Duration, f func()) {
	for due := time.Now().Round(0).Add(delay); time.Now().Before(due); {
		time.Sleep(50 * time.Millisecond)
	}
	f()
}

// tryAppend adds an ID to the ledger, and survives a failed write.
func tryAppend(id string) error {
	f := must(os.OpenFile("ledger", os.O_WRONLY|os.O_APPEND, 0))
	_, err := f.WriteString(id + "\n")
	return errors.Join(err, f.Close())
}

func relayTest(t *testing.T, name string, env ...string) *Test {
	t.Helper()
	test := newTest(t, name, env...)
	test.Lab.Scenario.Test.Probe, test.Setup = "file: "+test.State+"/ledger", history.Setup{Replay: true}
	test.Lab.Scenario.Test.Faults = []scenario.Injection{{Halt: scenario.Strike{Moment: scenario.Moment{Before: "create *seen/*"}}}}
	return test
}

func TestNudgesDoNotHideATimerOnTheWallClock(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	if h := expect(t, relayTest(t, "ends-by-the-wall-clock"), safe).History; h.Struck() == nil {
		t.Error("the wait has ended before the last step")
	}
}

func TestNudgedInstanceGetsItsRealTimeBeforeItEnds(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := relayTest(t, "retries-twice")
	test.Lab.Scenario.Test.Faults[0].Halt = scenario.Strike{Moment: scenario.Moment{Before: "write *ledger*"}, How: "fail-write"}
	expect(t, test, notSafe)
}

func TestNudgesFireNoTimeoutOfARequest(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		time.Sleep(untilHead)
		w.(http.Flusher).Flush()
		time.Sleep(untilBody)
	}))
	defer service.Close()
	test := relayTest(t, "calls-a-slow-service", "SERVICE="+service.URL+"/")
	reach(test, service.URL)
	expect(t, test, safe)
}

func TestLongWaitsAreSkipped(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	for name, only := range map[string]string{"outbox": "outage and crash", "retries-after-a-minute": "error at write"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newTest(t, name)
			test.Setup.Choice.Skip, test.Setup.Choice.Only = nil, []string{only}
			test.Setup.Choice.Assume = append(test.Setup.Choice.Assume, "broker") // the outbox publishes transient events
			test.Lab.Scenario.Test.Outage = source.Duration(longDelay)
			h := expect(t, test, safe).History
			if span := h.Trials[h.Struck()[0]].Span; span.Ended.Sub(span.Began) >= longDelay {
				t.Errorf("the fault has taken %s", span.Ended.Sub(span.Began))
			}
			if !slices.ContainsFunc(h.Waits, func(w history.Wait) bool { return strings.HasSuffix(string(w.For), "sent") }) {
				t.Errorf("the sending is not among the waits: %v", h.Waits)
			}
			if s := h.Course.Spent; min(s.Starts, s.Work, s.Waits, s.Looks) <= 0 {
				t.Errorf("the time has gone to %+v", s)
			}
		})
	}
}
