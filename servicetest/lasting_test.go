//go:build linux && (amd64 || arm64)

package servicetest

import (
	"context"
	"encoding/json"
	"log"
	"math"
	"net/http"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

// endurer is a program that meets the faults which only selects. Without a cause it is safe.
type endurer struct {
	only  string
	cause cause
	run   func(consumer)
}

func stuck(word string) cause { return cause{word: word, outcome: evidence.Stuck} }

// charge returns the status of a POST to the shop, or 503 if there is no answer.
func charge(id string, timeout time.Duration) int {
	req := must(http.NewRequestWithContext(context.Background(), http.MethodPost, os.Getenv("SHOP"), strings.NewReader(id)))
	req.Header.Set("Idempotency-Key", id)
	answer, err := (&http.Client{Timeout: timeout}).Do(req)
	if err != nil {
		return http.StatusServiceUnavailable
	}
	check(answer.Body.Close())
	return answer.StatusCode
}

// charging tries each order once a second, while its status is at least retryFrom.
func charging(attempts, retryFrom int, timeout time.Duration) func(consumer) {
	return func(c consumer) {
		c.once(func(id string) {
			for left := attempts; left > 0 && charge(id, timeout) >= retryFrom; left-- {
				time.Sleep(time.Second)
			}
		})
	}
}

// breaking rejects all orders for a while after a failure.
func breaking(pause time.Duration) func(consumer) {
	return func(c consumer) {
		var failed time.Time
		c.each(1, func(o order) {
			if time.Since(failed) > pause && charge(o.id, 0) != http.StatusOK {
				failed = time.Now()
			}
			if time.Since(failed) > pause {
				o.ack()
			} else {
				check(o.Reject(false))
			}
		})
	}
}

var endurers = map[string]endurer{
	"outlasts-an-outage":    {"is away", none, charging(math.MaxInt, 500, 0)},
	"outlasts-a-minute":     {"is away during", none, charging(90, 500, 0)},
	"gives-up-in-an-outage": {"is away during", lost("retries-exhausted"), charging(40, 500, 0)},
	"drops-a-refused-order": {"always fails", none, charging(math.MaxInt, 500, 0)},
	"retries-for-a-while":   {"always fails", none, charging(15, 400, 0)},
	"retries-a-400":         {"always fails", stuck("circles"), charging(math.MaxInt, 400, 0)},
	"times-out":             {"no answer", none, charging(2, 500, 5*time.Minute)},
	"never-times-out":       {"no answer", stuck("no-timeout"), charging(2, 500, 0)},
	"ends-when-cancelled":   {"cancels", none, charging(1, 500, 0)},
	"sleeps-when-cancelled": {"cancels", stuck("not-consuming"), func(c consumer) {
		charging(1, 500, 0)(c)
		time.Sleep(100 * time.Hour)
	}},
	"sleeps-when-closed": {"shuts down", stuck("not-consuming"), func(c consumer) {
		closed := c.NotifyClose(make(chan *amqp.Error, 1))
		charging(1, 500, 0)(c)
		if (<-closed).Code == amqp.ConnectionForced {
			time.Sleep(100 * time.Hour)
		}
	}},
	"closes-its-breaker":     {"is away during", lost("rejected"), breaking(90 * time.Second)},
	"keeps-its-breaker-open": {"is away during", stuck("never-reconnects"), breaking(100 * time.Hour)},
	"ends-its-relay": {"is away during", stuck("loop-ended"), func(c consumer) {
		c.outbox(20*time.Millisecond, func(id string) {
			if charge(id, 0) != http.StatusOK {
				runtime.Goexit()
			}
			claim(id)
		})
	}},
}

func TestFailuresThatLast(t *testing.T) {
	t.Parallel()
	for name, p := range endurers {
		for _, server := range []string{"mock", "relay"} {
			t.Run(name+"/"+server, func(t *testing.T) {
				t.Parallel()
				test := newMockTest(t, name, "https://pay.example.test")
				if server == "relay" {
					shop := newShop(t)
					test = newTest(t, name, "SHOP="+shop)
					test.Lab.Scenario.Test.Probe = shop
					reach(test, shop)
				}
				test.Lab.Scenario.Test.Outage = shortOutage
				test.Setup.Choice = history.Choice{Only: []string{p.only}, FailFast: true}
				verdict := safe // the other failures are conditions
				counts := strings.Contains(p.only, "away") || p.only == "shuts down"
				if p.cause != none && p.cause != lost("rejected") && counts {
					verdict = notSafe
				}
				expectRecorded(t, test, verdict).expectCauses(t, p.cause)
			})
		}
	}
}

func TestLossAfterTheFirstMinuteIsACondition(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newMockTest(t, "outlasts-a-minute", "https://pay.example.test")
	test.Setup.Choice = history.Choice{Only: []string{"is away"}, Assume: []history.Assumption{history.ShortOutage}}
	r := expect(t, test, safe)
	r.expectCauses(t, lost("retries-exhausted"))
	for _, f := range r.findings {
		if f.Cause != "" && !strings.HasPrefix(f.Condition, "an outage is shorter than ") {
			t.Errorf("%s has the condition %q", f.Fault, f.Condition)
		}
	}
}

// sleepAfterAFailedStart exits when its connection breaks, but only logs the failure of its first attempt to connect.
func sleepAfterAFailedStart() {
	conn, err := amqp.Dial("amqp://localhost")
	if err != nil {
		log.Print(err)
		time.Sleep(100 * time.Hour)
	}
	charging(1, 500, 0)(consumer{must(conn.Channel())})
}

func TestRestartMeetsTheOutage(t *testing.T) {
	t.Parallel()
	test := newMockTest(t, "sleeps-after-a-failed-start", "https://pay.example.test")
	test.Lab.Scenario.Test.Outage = shortOutage
	test.Setup.Choice = history.Choice{Only: []string{"the broker is away during"}}
	expectRecorded(t, test, notSafe).expectReason(t, "was restarted while a server was away")
}

// lastInBatch handles the good records of a batch, and then retries the bad one for ever.
func lastInBatch() {
	handled := func(r *kgo.Record) bool { return json.Valid(r.Value) && charge(string(r.Key), 0) == http.StatusOK }
	for k := member(); ; check(k.CommitUncommittedOffsets(context.Background())) {
		batch := k.PollFetches(context.Background()).Records()
		for batch = slices.DeleteFunc(batch, handled); len(batch) > 0; batch = slices.DeleteFunc(batch, handled) {
			time.Sleep(time.Second)
		}
	}
}

func TestBadMessageBlocksTheNextBatch(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	for _, only := range []string{"always fails", "truncated"} {
		t.Run(only, func(t *testing.T) {
			t.Parallel()
			shop := newShop(t)
			test := newTopicTest(t, "kafka/last-in-batch", "SHOP="+shop)
			test.Lab.Scenario.SetMessage(`{"id": "order-{n}"}`)
			test.Lab.Scenario.Test.Probe = shop
			reach(test, shop)
			test.Setup.Choice = history.Choice{Only: []string{only}}
			trials := expect(t, test, safe).History.Trials
			if !slices.ContainsFunc(trials, func(trial history.Trial) bool { return trial.Stall != nil }) {
				t.Error("the program is stuck, but no trial says so")
			}
		})
	}
}

func TestOutageInRealTimeEndsAtItsLimit(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newMockTest(t, "gives-up-in-an-outage", "https://pay.example.test")
	sc := &test.Lab.Scenario
	sc.Test.RealTime, sc.Test.Outage, sc.Settle = true, source.Duration(time.Second), source.Duration(time.Second)
	r := replay(t, test, scenario.Strike{Moment: scenario.Moment{Before: "POST"}, How: string(fault.LongOutage.ID)}).expect(t, safe)
	if trial := r.History.Trials[1]; trial.Outage < time.Second || trial.Outage >= fault.LongOutage.Lasts {
		t.Errorf("the outage has lasted %s", trial.Outage)
	}
}
