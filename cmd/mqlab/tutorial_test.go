package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
)

// tutorial is a naive consumer, as in a client library's tutorial. The consumer appends
// every delivery to done.txt, without a duplicate check or a signal handler. With an
// argument, the consumer exits with code 0 on SIGTERM, even in the middle of a message.
func tutorial() {
	if len(os.Args) > 1 {
		sigterm := make(chan os.Signal, 1)
		signal.Notify(sigterm, syscall.SIGTERM)
		go func() {
			<-sigterm
			os.Exit(0)
		}()
	}
	if err := consume(context.Background()); err != nil {
		panic(err)
	}
}

func consume(ctx context.Context) error {
	at, err := brokers.ParseAddress(os.Getenv("AMQP_URL"))
	if err != nil {
		return err
	}
	driver, err := products.Registry().Driver("rabbitmq")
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
		if err := appendLine("done.txt", d.Message().Body); err != nil {
			return err
		}
		if err := d.Ack(ctx); err != nil {
			return err
		}
	}
}
