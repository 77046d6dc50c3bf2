//go:build linux && (amd64 || arm64)

package servicetest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/evidence"
)

// service is a program that gets requests. Without a cause it is safe.
type service struct {
	broker string // empty: none
	retry  bool
	only   string // selects the faults; empty: all
	cause  cause
	run    func()
}

var (
	ghost    = lost("ghost-event")
	refusing = cause{word: "refuses-requests", outcome: evidence.Stuck}
)

var (
	errConflict = errors.New("the order exists")
	errWarming  = errors.New("the service is starting")
)

var services = map[string]service{
	"webhook-idempotent": {retry: true, run: func() { serve(tryStore) }},
	"webhook-appends": {retry: true, cause: redone, only: "before the answer", run: func() {
		serve(func(id string) error { appendLine("ledger", id); return nil })
	}},
	"webhook-marks-first": {retry: true, cause: skipped, only: "/done/", run: func() {
		serve(func(id string) error {
			if claim(id) {
				markDone(id)
			}
			return nil
		})
	}},
	"webhook-checks-then-appends": {retry: true, cause: duplicated("copied"), only: "two copies", run: func() {
		serve(appendOnce)
	}},
	"webhook-checks-under-a-lock": {retry: true, only: "two copies", run: func() { serve(locked(appendOnce)) }},
	"webhook-locks-in-memory": {retry: true, cause: duplicated("raced"), only: "a copy for a second", run: func() {
		serve(locked(appendOnce))
	}},
	"webhook-answers-a-copy-with-409": {retry: true, run: func() { serve(storeOr(errConflict)) }},
	"webhook-answers-a-copy-with-500": {retry: true, cause: refusing, only: "before the answer", run: func() {
		serve(storeOr(os.ErrExist))
	}},
	"webhook-fails-late-in-its-start": {retry: true, cause: crashLoop, only: "before create case-#/done", run: func() {
		var starting sync.WaitGroup
		starting.Go(failIfInterrupted)
		serve(locked(func(id string) error { starting.Wait(); return storeWithMarker(id) }))
	}},
	"stores-then-publishes": {broker: "rabbitmq", cause: eventLost, only: "before publish", run: func() {
		serve(func(id string) error { markDone(id); return announce(id) })
	}},
	"stores-then-publishes-again": {broker: "rabbitmq", retry: true, run: func() {
		serve(func(id string) error { return errors.Join(tryStore(id), announce(id)) })
	}},
	"publishes-then-stores": {broker: "rabbitmq", cause: ghost, only: "confirm lost", run: func() {
		serve(func(id string) error {
			if err := announce(id); err != nil {
				return err
			}
			return tryStore(id)
		})
	}},
	"keeps-a-dead-channel": {broker: "rabbitmq", cause: refusing, only: "connection cut", run: func() {
		c := dial("localhost")
		check(c.Confirm(false))
		serve(locked(func(id string) error {
			if err := confirmed(c, queue, id); err != nil {
				return err
			}
			return tryStore(id)
		}))
	}},
	"outbox-keeps-trying": {broker: "rabbitmq", run: func() { go relay(1<<30, 0); serve(tryStore) }},
	"outbox-gives-up":     {broker: "rabbitmq", cause: eventLost, only: "stays away", run: func() { go relay(5, 0); serve(tryStore) }},
	"outbox-gives-up-slowly": {broker: "rabbitmq", cause: eventLost, only: "stays away", run: func() {
		go relay(2, 2600*time.Millisecond)
		serve(tryStore)
	}},
	"outbox-marks-before-the-confirm": {broker: "rabbitmq", cause: eventLost, only: "during publish", run: func() {
		go hastyRelay()
		serve(tryStore)
	}},
	"outbox-ignores-a-timeout": {broker: "rabbitmq", cause: eventLost, only: "outage and crash", run: func() {
		go eachUnmarked(func(id string) { flushBriefly(queue, id); claim(id) })
		serve(tryStore)
	}},
	"outbox-pauses-for-long": {broker: "rabbitmq", only: "refusal", run: func() {
		go relay(1<<30, 20*time.Second)
		serve(tryStore)
	}},
	"leaves-a-failed-request-open": {retry: true, only: "error at", run: func() {
		serve(func(id string) error {
			if tryStore(id) != nil {
				select {}
			}
			return nil
		})
	}},
	"warms-up": {only: "before the answer", run: func() {
		var requests atomic.Int32
		serve(func(id string) error {
			if requests.Add(1) < 3 {
				return errWarming
			}
			return tryStore(id)
		})
	}},
	"half-messages-checked-on-disk": {broker: "rocketmq", only: "before", run: func() {
		halves(func(id string) bool { return exists("done/" + id) })
	}},
	"half-messages-never-confirmed": {broker: "rocketmq", cause: eventLost, only: "before publish", run: func() {
		halves(func(string) bool { return false })
	}},
	"half-messages-always-confirmed": {broker: "rocketmq", cause: ghost, only: "before create", run: func() {
		halves(func(string) bool { return true })
	}},
	"reads-its-events": {broker: "rabbitmq", retry: true, run: func() { go consumeEvents(markDone); serve(announce) }},
	"reads-its-events-twice": {broker: "rabbitmq", cause: redone, only: "before the ack", run: func() {
		go consumeEvents(func(id string) { appendLine("ledger", id) })
		serve(announce)
	}},
	"publishes-nothing": {broker: "rabbitmq", only: "before the answer", run: func() { serve(tryStore) }},
	"fails": {run: func() {
		serve(func(string) error {
			log.Print("error: the table orders is missing")
			return errors.New("try again later")
		})
	}},
}

func serve(handle func(id string) error) {
	check(http.ListenAndServe(os.Getenv("FREE"), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id, err := io.ReadAll(r.Body)
		if err == nil {
			err = handle(string(id))
		}
		if err != nil {
			status := map[error]int{errConflict: http.StatusConflict, errWarming: http.StatusServiceUnavailable}[err]
			http.Error(w, err.Error(), cmp.Or(status, http.StatusInternalServerError))
		}
	})))
}

func tryStore(id string) error { return os.WriteFile("done/"+id, nil, 0o666) }

// storeWithMarker leaves a marker behind if it is interrupted.
func storeWithMarker(id string) error {
	claim("marker")
	return errors.Join(tryStore(id), os.Remove("seen/marker"))
}

// failIfInterrupted computes for a while and then exits, if storeWithMarker has left its marker.
func failIfInterrupted() {
	if _, err := os.Stat("seen/marker"); err != nil {
		return
	}
	for began := time.Now(); time.Since(began) < 100*time.Millisecond; {
		continue
	}
	check(errors.New("the store is corrupt"))
}

func storeOr(duplicate error) func(string) error {
	return func(id string) error {
		if exists("done/" + id) {
			return duplicate
		}
		return tryStore(id)
	}
}

func appendOnce(id string) error {
	if !strings.Contains(contentOf("ledger"), id) {
		appendLine("ledger", id)
	}
	return nil
}

func locked(handle func(string) error) func(string) error {
	var mu sync.Mutex
	return func(id string) error {
		mu.Lock()
		defer mu.Unlock()
		return handle(id)
	}
}

func announce(id string) error { return announceTo(queue, id) }

// announceTo publishes an event on a connection of its own.
func announceTo(destination, id string) error {
	conn, err := amqp.Dial("amqp://localhost")
	if err != nil {
		return err
	}
	defer conn.Close() //nolint:errcheck // the confirm decides
	c, err := conn.Channel()
	if err == nil {
		err = c.Confirm(false)
	}
	if err != nil {
		return err
	}
	return confirmed(c, destination, id)
}

func confirmed(c *amqp.Channel, destination, id string) error {
	if os.Getenv("ANONYMOUS") != "" {
		id = "an order"
	}
	confirm, err := c.PublishWithDeferredConfirm("", destination, false, false,
		amqp.Publishing{Body: []byte(id), DeliveryMode: amqp.Persistent})
	if err == nil && !confirm.Wait() {
		return fmt.Errorf("the event about %s is not confirmed", id)
	}
	return err
}

// relay publishes an event for each row, and gives up on an event after a number of attempts. pause is
// the time after a failed attempt.
func relay(attempts int, pause time.Duration) {
	failures, due := map[string]int{}, map[string]time.Time{}
	eachUnmarked(func(id string) {
		if time.Now().Before(due[id]) {
			return
		}
		if failures[id]++; announce(id) == nil || failures[id] >= attempts {
			claim(id)
		}
		due[id] = time.Now().Add(pause)
	})
}

// hastyRelay marks a row after some other work, and only then waits for the confirm.
func hastyRelay() {
	c := dial("localhost")
	check(c.Confirm(false))
	eachUnmarked(func(id string) {
		event := amqp.Publishing{Body: []byte(id), DeliveryMode: amqp.Persistent}
		confirm := must(c.PublishWithDeferredConfirm("", queue, false, false, event))
		time.Sleep(20 * time.Millisecond)
		claim(id)
		confirm.Wait()
	})
}

// flushBriefly waits for the confirm or for a timeout. The event is retried from memory.
func flushBriefly(destination, id string) {
	flush, done := context.WithTimeout(context.Background(), time.Second)
	go func() {
		defer done()
		for announceTo(destination, id) != nil {
			time.Sleep(50 * time.Millisecond)
		}
	}()
	<-flush.Done()
}

// eachUnmarked polls the outbox.
func eachUnmarked(publish func(id string)) {
	for range time.Tick(50 * time.Millisecond) {
		for _, row := range must(os.ReadDir("done")) {
			if !exists("seen/" + row.Name()) {
				publish(row.Name())
			}
		}
	}
}

func consumeEvents(handle func(id string)) {
	consumer{dial("localhost")}.once(handle)
	log.Fatal("the connection has broken")
}

// checker is the listener of a transactional producer.
type checker func(id string) (committed bool)

func (checker) ExecuteLocalTransaction(m *primitive.Message) primitive.LocalTransactionState {
	markDone(string(m.Body))
	return primitive.CommitMessageState
}

func (c checker) CheckLocalTransaction(m *primitive.MessageExt) primitive.LocalTransactionState {
	if c(string(m.Body)) {
		return primitive.CommitMessageState
	}
	return primitive.RollbackMessageState
}

func halves(c checker) {
	p := must(rocketmq.NewTransactionProducer(c, producer.WithNameServer([]string{"127.0.0.1:9876"})))
	check(p.Start())
	serve(func(id string) error {
		_, err := p.SendMessageInTransaction(context.Background(), primitive.NewMessage(queue, []byte(id)))
		return err
	})
}
