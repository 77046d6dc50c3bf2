package main

import (
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"
)

func orPanic[T any](value T, err error) T {
	panicOn(err)
	return value
}

func panicOn(err error) {
	if err != nil {
		panic(err)
	}
}

// parcels handles only the routing key parcel.created, and declares none of its exchanges. Its arguments are the keys of
// its bindings. With -publish, they are bodies to send.
func parcels() {
	flags := flag.NewFlagSet("parcels", flag.ExitOnError)
	queue, asks, publishes := flags.String("queue", "parcels", ""), flags.String("ask", "", ""), flags.Bool("publish", false, "")
	once, to := flags.Bool("once", false, ""), flags.String("to", "tracking", "")
	delays := flags.Bool("delay", false, "")
	panicOn(flags.Parse(os.Args[1:]))
	ch := orPanic(orPanic(amqp.Dial(os.Getenv("AMQP_URL"))).Channel())
	panicOn(ch.Confirm(false))
	publish := func(exchange, key string, m amqp.Publishing) {
		orPanic(ch.PublishWithDeferredConfirm(exchange, key, true, false, m)).Wait()
	}
	if *publishes {
		for _, body := range flags.Args() {
			publish("events", "parcel.created", amqp.Publishing{
				Type: "parcel", Body: []byte("\x00\xff" + body), Headers: amqp.Table{"version": int16(2), "Authorization": "hunter2-hunter2"},
			})
		}
		return
	}
	panicOn(ch.ExchangeDeclarePassive("events", "topic", true, false, false, false, nil))
	if *delays {
		panicOn(ch.ExchangeDeclare("later", "direct", true, false, false, false, nil))
		orPanic(ch.QueueDeclare("waiting", true, false, false, false, amqp.Table{"x-dead-letter-exchange": "events"}))
		panicOn(ch.QueueBind("waiting", "parcel.created", "later", false, nil))
	}
	name := orPanic(ch.QueueDeclare(*queue, *queue != "", false, *queue == "", false, nil)).Name
	for _, key := range flags.Args() {
		panicOn(ch.QueueBind(name, key, "events", false, nil))
	}
	for d := range orPanic(ch.Consume(name, "", false, false, false, false, nil)) {
		if d.Type == "parcel" && d.Headers["version"] != int16(2) {
			panic(fmt.Sprint("wrong headers: ", d.Headers))
		}
		done, _ := os.ReadFile("done.txt")
		seen := *once && strings.Contains(string(done), fmt.Sprintf("%q", d.Body))
		if d.RoutingKey == "parcel.created" && !seen && allows(*asks) {
			panicOn(appendLine("done.txt", fmt.Appendf(nil, "%q", d.Body)))
			publish(*to, "parcel.stored", amqp.Publishing{Body: d.Body, DeliveryMode: amqp.Persistent})
		}
		panicOn(d.Ack(false))
	}
}

func allows(url string) bool {
	if url == "" {
		return true
	}
	answer := orPanic(http.Get(url)) //nolint:noctx // a naive client
	defer answer.Body.Close()        //nolint:errcheck // read-only
	return strings.Contains(string(orPanic(io.ReadAll(answer.Body))), "allowed")
}
