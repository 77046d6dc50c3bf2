package main

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
)

// receipts is a consumer that writes each task to done.txt once, and whose events are transient.
func receipts() {
	if err := writeReceipts(context.Background()); err != nil {
		panic(err)
	}
}

func writeReceipts(ctx context.Context) error {
	at, err := brokers.ParseAddress(os.Getenv("AMQP_URL"))
	if err != nil {
		return err
	}
	driver, err := products.Registry().Driver("rabbitmq")
	if err != nil {
		return err
	}
	transient := brokers.ProducerOptions{Settings: brokers.Settings{"transient": "true"}}
	events, err := driver.OpenProducer(ctx, at, brokers.Destination{Queue: "events"}, transient)
	if err != nil {
		return err
	}
	consumer, err := driver.OpenConsumer(ctx, at, brokers.Destination{Queue: "tasks"}, brokers.ConsumerOptions{})
	if err != nil {
		return err
	}
	for {
		d, err := consumer.Receive(ctx)
		if err != nil {
			return err
		}
		task := d.Message().Body
		if err := recordOnce(task); err != nil {
			return err
		}
		if _, err := events.Send(ctx, brokers.Message{ID: string(task), Body: task}); err != nil {
			return err
		}
		if err := d.Ack(ctx); err != nil {
			return err
		}
	}
}

func recordOnce(task []byte) error {
	done, _ := os.ReadFile("done.txt") // the first task creates the file
	if slices.Contains(strings.Fields(string(done)), string(task)) {
		return nil
	}
	return appendLine("done.txt", task)
}

func appendLine(file string, line []byte) error {
	f, err := os.OpenFile(file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = f.WriteString(string(line) + "\n")
	return errors.Join(err, f.Close())
}
