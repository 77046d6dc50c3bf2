//go:build linux && (amd64 || arm64)

package servicetest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// hazardProgram is a consumer that a single hazard decides. Without a cause it survives the hazard.
type hazardProgram struct {
	hazard fault.Hazard
	cause  cause
	setUp  func(*scenario.Scenario) // may be nil
	run    func(consumer)
}

func lost(word string) cause       { return cause{word: word, outcome: evidence.Lost} }
func duplicated(word string) cause { return cause{word: word, outcome: evidence.Duplicated} }

func jsonBody(sc *scenario.Scenario) { sc.Message = `"order-{n}"` }
func probeLog(sc *scenario.Scenario) { sc.Test.Probe = "exec: cat case-*/paid.log" }

func storedInTime(id string) bool {
	stored := make(chan struct{})
	go func() {
		defer close(stored)
		markDone(id)
	}()
	select {
	case <-stored:
		return true
	case <-time.After(5 * time.Second):
		return false
	}
}

var hazardPrograms = map[string]hazardProgram{
	rareWork: {fault.Crash, erased, nil, func(c consumer) {
		handled := 0
		c.once(func(id string) {
			enter(id, func(text string) { replace("ledger", text) })
			if handled++; handled%40 == 0 {
				check(os.WriteFile("ledger", []byte(contentOf("ledger")), 0o666))
			}
		})
	}},
	"acks-after-a-timeout": {fault.Crash, ackedEarly, nil, func(c consumer) {
		c.once(func(id string) { storedInTime(id) })
	}},
	"acks-after-a-time-of-day": {fault.Crash, ackedEarly, nil, func(c consumer) {
		c.once(func(id string) {
			var stored atomic.Bool
			go func() {
				markDone(id)
				stored.Store(true)
			}()
			for deadline := time.Now().Unix() + 10; !stored.Load() && time.Now().Unix() < deadline; {
				time.Sleep(5 * time.Millisecond)
			}
		})
	}},
	"requeues-after-a-timeout": {fault.Crash, none, nil, func(c consumer) {
		c.each(1, func(o order) {
			if storedInTime(o.id) {
				o.ack()
			} else {
				check(o.Reject(true))
			}
		})
	}},
	"marks-first-and-requeues-after-a-timeout": {fault.Crash, skipped, nil, func(c consumer) {
		c.each(1, func(o order) {
			if !claim(o.id) || storedInTime(o.id) {
				o.ack()
			} else {
				check(o.Reject(true))
			}
		})
	}},
	"skips-what-it-has-begun": {fault.Crash, skipped, nil, func(c consumer) {
		begun := map[string]bool{}
		c.each(1, func(o order) {
			if o.Redelivered {
				time.Sleep(200 * time.Millisecond) // a back-off, in which the program looks idle
			}
			if begun[o.id] || storedInTime(o.id) {
				o.ack()
			} else {
				begun[o.id] = true
				check(o.Reject(true))
			}
		})
	}},
	"drops-after-a-timeout": {fault.Crash, lost("rejected"), nil, func(c consumer) {
		c.each(1, func(o order) {
			if storedInTime(o.id) {
				o.ack()
			} else {
				check(o.Reject(false))
			}
		})
	}},
	"parks-after-a-timeout": {fault.Crash, none, nil, func(c consumer) {
		c.declare("failed", nil)
		c.once(func(id string) {
			if !storedInTime(id) {
				check(announceTo("failed", id))
			}
		})
	}},
	"marks-in-its-log": {fault.Crash, redone, nil, func(c consumer) {
		c.once(func(id string) {
			if !strings.Contains(contentOf("app.log"), id) {
				appendLine("ledger", id)
				appendLine("app.log", "stored "+id)
			}
		})
	}},
	"acks-at-sigint": {fault.Shutdown, ackedAtStop, func(sc *scenario.Scenario) { sc.Test.StopSignal = "int" }, func(c consumer) {
		stopping, stop := signal.NotifyContext(context.Background(), syscall.SIGINT)
		defer stop()
		go exitAfter(stopping)
		c.once(func(id string) {
			select {
			case <-stopping.Done():
			case <-time.After(100 * time.Millisecond):
				markDone(id)
			}
		})
	}},
	"ignores-a-nack": {fault.Connection, eventLost, nil, func(c consumer) {
		c.declare("events", nil)
		check(c.Confirm(false))
		c.once(func(id string) {
			markDone(id)
			must(c.PublishWithDeferredConfirm("", "events", false, false, amqp.Publishing{Body: []byte("paid " + id)})).Wait()
		})
	}},
	"ignores-a-timeout": {fault.Connection, eventLost, nil, func(c consumer) {
		c.declare("begun", nil)
		c.declare("events", nil)
		c.once(func(id string) {
			if !exists("done/" + id) {
				check(announceTo("begun", "begun "+id)) // an outage at the first publish finds nothing
				flushBriefly("events", "paid "+id)
				markDone(id)
			}
		})
	}},
	"outbox-stores-its-backoff": {fault.Connection, none, nil, func(c consumer) {
		c.outbox(50*time.Millisecond, func(id string) {
			if failed, err := os.Stat("failed-" + id); err == nil && time.Since(failed.ModTime()) < 30*time.Second {
				return
			}
			if announceTo("events", "paid "+id) != nil {
				check(os.WriteFile("failed-"+id, nil, 0o666))
				return
			}
			claim(id)
		})
	}},
	"ignores-a-503": {fault.Errors, errorSwallowed, nil, func(c consumer) {
		c.once(func(id string) { must(call("SHOP", http.MethodPost, id, id)) })
	}},
	"flushes-again-into-a-log": {fault.Errors, errorSwallowed, probeLog, func(c consumer) {
		f := must(os.OpenFile("paid.log", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666))
		c.once(func(id string) {
			if _, err := f.WriteString(id + "\n"); err != nil {
				_, _ = f.WriteString(id + "\n") // the defect
			}
		})
	}},
	"retries-without-a-key": {fault.Errors, duplicated("post-repeated"), nil, func(c consumer) {
		c.once(func(id string) { insist("SHOP", id, "") })
	}},
	"retries-with-a-key": {fault.Errors, none, nil, func(c consumer) {
		c.once(func(id string) { insist("SHOP", id, id) })
	}},
	"dead-letters-after-an-error": {fault.Errors, none, nil, func(c consumer) {
		c.declare("dead", nil)
		c.declare(queue, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dead"})
		c.each(1, func(o order) { settle(o, os.WriteFile("done/"+o.id, nil, 0o666), false) })
	}},
	"checks-then-appends": {fault.Instances, duplicated("raced"), nil, func(c consumer) {
		c.once(func(id string) { enter(id, func(string) { appendLine("ledger", id) }) })
	}},
	"warms-up-then-checks": {fault.Instances, duplicated("raced"), nil, func(c consumer) {
		warmUp := sync.OnceFunc(func() { time.Sleep(600 * time.Millisecond) })
		c.once(func(id string) {
			warmUp()
			enter(id, func(string) { appendLine("ledger", id) })
		})
	}},
	"writes-back": {fault.Instances, lost("overwritten"), nil, func(c consumer) {
		c.once(func(id string) { enter(id, func(text string) { replace("ledger", text) }) })
	}},
	"listens": {fault.Instances, none, nil, func(c consumer) {
		defer must(net.Listen("tcp", os.Getenv("FREE"))).Close() //nolint:errcheck // the program ends
		c.once(markDone)
	}},
	"locks-out": {fault.Instances, none, nil, func(c consumer) {
		lock := must(os.Create("lock"))
		defer lock.Close() //nolint:errcheck // the program ends
		if syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil {
			check(fmt.Errorf("%s is held", lock.Name()))
		}
		c.once(func(id string) { enter(id, func(string) { appendLine("ledger", id) }) })
	}},
	"remembers-the-id": {fault.Resend, duplicated("new-id"), nil, func(c consumer) {
		c.each(1, func(o order) {
			if claim(o.MessageId) {
				appendLine("ledger", o.id)
			}
			o.ack()
		})
	}},
	"requeues-bad-json": {fault.Malformed, cause{"circles", evidence.Stuck}, jsonBody, func(c consumer) { c.decode(true) }},
	"rejects-bad-json":  {fault.Malformed, none, jsonBody, func(c consumer) { c.decode(false) }},
	"mails-after-the-marker": {fault.Effects, skipped, nil, func(c consumer) {
		c.once(func(id string) {
			if !exists("done/" + id) {
				markDone(id)
				insist("MAIL", id, id)
			}
		})
	}},
	"mails-without-a-key": {fault.Effects, duplicated("post-repeated"), nil, func(c consumer) {
		c.once(func(id string) {
			insist("MAIL", id, "")
			markDone(id)
		})
	}},
	"mails-with-a-named-key": {fault.Effects, none, func(sc *scenario.Scenario) { sc.Test.KeyNames = []string{"ref"} }, func(c consumer) {
		c.once(func(id string) { insist("MAIL", "ref="+id, ""); markDone(id) })
	}},
	"logs-after-the-marker": {fault.Effects, none, nil, func(c consumer) {
		c.once(func(id string) {
			if !exists("done/" + id) {
				markDone(id)
				appendLine("app.log", "stored "+id)
			}
		})
	}},
}

// enter passes the new text of the ledger to write, unless the ledger has the order.
func enter(id string, write func(text string)) {
	if text := contentOf("ledger"); !strings.Contains(text, id) {
		write(text + id + "\n")
	}
}

func settle(o order, err error, requeue bool) {
	if err != nil {
		check(o.Reject(requeue))
	} else {
		o.ack()
	}
}

func (c consumer) decode(requeue bool) {
	c.each(10, func(o order) {
		var id string
		err := json.Unmarshal(o.Body, &id)
		if err == nil {
			markDone(id)
		}
		settle(o, err, requeue)
	})
}

// call sends a request to the server that a variable names. Go repeats no request on a new connection.
func call(variable, method, body, key string) (status int, err error) {
	req := must(http.NewRequestWithContext(context.Background(), method, os.Getenv(variable), strings.NewReader(body)))
	if req.Close = true; key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	answer, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err
	}
	return answer.StatusCode, answer.Body.Close()
}

func insist(variable, body, key string) {
	for status := 0; status != http.StatusOK; {
		status, _ = call(variable, http.MethodPost, body, key)
	}
}

// newShop returns the address of a server that stores each POST once for each key, and lists them.
func newShop(t *testing.T) string {
	t.Helper()
	var mu sync.Mutex
	var rows, keys []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		switch key := r.Header.Get("Idempotency-Key"); {
		case r.Method == http.MethodGet:
			_, _ = io.WriteString(w, strings.Join(rows, "\n")) // the probe reports a short answer
		case err == nil && (key == "" || !slices.Contains(keys, key)):
			rows, keys = append(rows, string(body)), append(keys, key)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL + "/orders"
}

// newHazardTest prepares a strict test of a single hazard.
func newHazardTest(t *testing.T, name string) *Test {
	t.Helper()
	p, shop := hazardPrograms[name], newShop(t)
	mail := freeAddress(t)
	test := newTest(t, name, "SHOP="+shop, "MAIL=http://"+mail+"/orders", "FREE="+freeAddress(t))
	if strings.HasPrefix(name, "mails") {
		test.Lab.Scenario.Test.Mocks = []string{mail}
	}
	if strings.HasPrefix(name, "retries") || name == "ignores-a-503" {
		reach(test, shop)
		test.Lab.Scenario.Test.Probe = shop
	}
	test.Lab.Scenario.Test.Outage = shortOutage
	if p.setUp != nil {
		p.setUp(&test.Lab.Scenario)
	}
	test.Setup.Choice.Strict = []fault.Hazard{p.hazard}
	test.Setup.Choice.Skip = slices.DeleteFunc(fault.Hazards(), func(h fault.Hazard) bool {
		return h == p.hazard || p.hazard == fault.Effects && h == fault.Crash
	})
	return test
}

const rareWork = "rewrites-every-fortieth"

// This test runs alone, because the sample that shows rare work shrinks on a busy machine.
func TestRareWork(t *testing.T) { testHazard(t, rareWork) }

func TestHazards(t *testing.T) {
	t.Parallel()
	for name := range hazardPrograms {
		if name == rareWork {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testHazard(t, name)
		})
	}
}

func testHazard(t *testing.T, name string) {
	t.Helper()
	p := hazardPrograms[name]
	verdict := notSafe
	if p.cause == none {
		verdict = safe
	}
	r := expectRecorded(t, newHazardTest(t, name), verdict)
	r.expectCauses(t, p.cause, map[string][]cause{
		"writes-back":               {erased, skipped},
		"flushes-again-into-a-log":  {redone},
		"ignores-a-nack":            {eventRepeated},
		"ignores-a-timeout":         {eventRepeated},
		"outbox-stores-its-backoff": {eventRepeated},
	}[name]...)
	for _, f := range r.findings {
		own := f.Hazard == string(p.hazard)
		mayFail := own || p.hazard == fault.Effects && f.Hazard == string(fault.Crash) // the comparison sees a lost call
		if own && f.Outcome == evidence.NotTried || !mayFail && f.Fails() {
			t.Errorf("%s (%s): %s", f.Fault, f.Hazard, &f)
		}
	}
}

func TestConditionLeavesTheVerdict(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"checks-then-appends", "remembers-the-id", "requeues-bad-json"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newHazardTest(t, name)
			test.Setup.Choice.Strict = nil
			r := expectRecorded(t, test, safe)
			if !slices.ContainsFunc(r.findings, func(f evidence.Finding) bool { return f.Condition != "" }) {
				t.Error("no finding has a condition")
			}
		})
	}
}

func TestLateAckIsNotBlamedOnAMalformedMessage(t *testing.T) {
	t.Parallel()
	test := newTest(t, "acks-late-after-bad-json")
	jsonBody(&test.Lab.Scenario)
	test.Setup.Choice = history.Choice{Only: []string{"truncated"}}
	expect(t, test, safe).expectCauses(t, none)
}

func TestIgnoredDestinationIsNoEvent(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newHazardTest(t, "ignores-a-nack")
	test.Lab.Scenario.Test.IgnoreEvents = []string{"ev*"}
	expect(t, test, safe).expectCauses(t, none)
}

func TestRejectIsAConditionWithoutAProbe(t *testing.T) {
	t.Parallel()
	test := newTest(t, "drops-after-a-timeout")
	test.Lab.Scenario.Test.Probe = string(scenario.ProbeState)
	test.Setup.Choice = history.Choice{Only: []string{"stall"}, Assume: []history.Assumption{history.DeadLetter}}
	expect(t, test, safe).expectReason(t, "rejected without requeue")
}

func TestRedeliveryDuringAStallIsExplained(t *testing.T) {
	t.Parallel()
	test := newTest(t, "skips-what-it-has-begun")
	test.Setup.Choice = history.Choice{Only: []string{"stall"}}
	expect(t, test, notSafe).expectReason(t, "while its first write was still stalled")
}
