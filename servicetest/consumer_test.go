//go:build linux && (amd64 || arm64)

package servicetest

import (
	"cmp"
	crand "crypto/rand"
	"errors"
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// The test binary becomes one of the programs in programs, topicPrograms or services if this variable names it.
const envProgram = "CONSUMER_PROGRAM"

const queue = "orders"

// runTests runs the tests in an empty folder.
func runTests(m *testing.M) {
	recordings = must(filepath.Abs(recordings))
	dir := must(os.MkdirTemp("", "engine-"))
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary folder
	remove, err := trustBrokerCA()
	defer remove()
	check(errors.Join(err, os.Chdir(dir), flag.Set("test.parallel", "4"))) // the tests often wait
	m.Run()
}

func TestMain(m *testing.M) {
	name := os.Getenv(envProgram)
	if name == "" {
		runTests(m)
		return
	}
	check(errors.Join(os.Chdir(os.Getenv("DIR")), os.Setenv("DIR", "."))) // which the children inherit
	if name == "kafka/last-in-batch" {
		lastInBatch()
	}
	if name == "sleeps-after-a-failed-start" {
		sleepAfterAFailedStart()
		return
	}
	if p, ok := topicPrograms[name]; ok {
		p.run()
		return
	}
	if p, ok := partitioned[name]; ok {
		p.run()
		return
	}
	if s, ok := services[name]; ok {
		s.run()
		return
	}
	if w, ok := workers[name]; ok {
		w.run(openJobQueue())
		return
	}
	if run, ok := databaseWorkers[name]; ok {
		run(openJobQueue())
		return
	}
	if l, ok := lifeCycles[name]; ok {
		l.run()
		return
	}
	if run, ok := stumblers[name]; ok {
		run()
		return
	}
	runConsumer(name)
}

func runConsumer(name string) {
	c := consumer{dial(cmp.Or(os.Getenv("ADDRESS"), "localhost"))}
	if p, ok := endurers[name]; ok {
		p.run(c)
		return
	}
	if name == requeuer {
		requeueOften(c)
		return
	}
	maps.Copy(bookkeepers, subjects)
	if p, ok := bookkeepers[name]; ok {
		p.run(c)
		return
	}
	if run, ok := sleepers[name]; ok {
		run(c)
		return
	}
	if run, ok := inconspicuous[name]; ok {
		run(c)
		return
	}
	if p, ok := hazardPrograms[name]; ok {
		p.run(c)
		return
	}
	programs[name].run(c)
}

// check and must end a program under test. A test uses succeed and need instead.
func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func dial(address string) *amqp.Channel {
	scheme := "amqp://"
	if encrypts() {
		scheme = "amqps://"
	}
	return must(must(amqp.Dial(scheme + address)).Channel())
}

func encrypts() bool { return os.Getenv("TLS") != "" }

type consumer struct{ *amqp.Channel }

type order struct {
	amqp.Delivery
	id string
}

func (o order) ack() { check(o.Ack(false)) }

func (c consumer) declare(name string, arguments amqp.Table) {
	must(c.QueueDeclare(name, true, false, false, false, arguments))
}

func (c consumer) publish(to, body string) {
	check(c.Publish("", to, false, false, amqp.Publishing{Body: []byte(body)}))
}

// each handles the deliveries until the connection breaks. The queue must exist.
func (c consumer) each(prefetch int, handle func(order)) {
	check(c.Qos(prefetch, 0, false))
	for d := range must(c.Consume(queue, "", false, false, false, false, nil)) {
		handle(order{d, string(d.Body)})
	}
}

// once handles the deliveries one by one, and acknowledges each afterwards.
func (c consumer) once(handle func(id string)) {
	c.each(1, func(o order) {
		handle(o.id)
		o.ack()
	})
}

// batches handles the deliveries together that arrive without a pause.
func (c consumer) batches(handle func([]amqp.Delivery)) {
	deliveries := must(c.Consume(queue, "", false, false, false, false, nil))
	var batch []amqp.Delivery
	var pause <-chan time.Time
	for {
		select {
		case d, open := <-deliveries:
			if !open {
				return
			}
			batch, pause = append(batch, d), time.After(200*time.Millisecond)
		case <-pause:
			handle(batch)
			batch = nil
		}
	}
}

// markDone is idempotent work.
func markDone(id string) { check(os.WriteFile("done/"+id, nil, 0o666)) }

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// claim writes a marker, and reports whether the marker is new.
func claim(id string) bool { return os.Mkdir("seen/"+id, 0o777) == nil }

func contentOf(path string) string {
	b, _ := os.ReadFile(path) // a missing file is empty
	return string(b)
}

func appendLine(path, text string) {
	f := must(os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666))
	must(f.WriteString(text + "\n"))
	check(f.Close())
}

func chatter(lines int) {
	for i := range lines {
		appendLine("debug.log", fmt.Sprint("checking field ", i))
	}
}

// replace writes a file atomically, by way of a temporary file with a random name.
func replace(path, text string) {
	temporary := crand.Text()
	check(os.WriteFile(temporary, []byte(text), 0o666))
	check(os.Rename(temporary, path))
}

// outbox stores the orders, and calls relay every so often for each order without a marker.
func (c consumer) outbox(every time.Duration, relay func(id string)) {
	c.declare("events", nil)
	go func() {
		for ; ; time.Sleep(every) {
			for _, file := range must(os.ReadDir("done")) {
				if !exists("seen/" + file.Name()) {
					relay(file.Name())
				}
			}
		}
	}()
	c.once(markDone)
}
