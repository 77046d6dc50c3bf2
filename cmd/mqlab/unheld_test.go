package main

import (
	"context"
	"net/url"
	"os"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/observe/wire"
)

// unheld runs an mqlab whose proxy holds nothing back. The watcher learns of a message only
// after the broker has received the ack, so no fault can prove anything.
func unheld() {
	if len(os.Args) < 2 || os.Args[1] != "role" {
		main()
		return
	}
	code, err := roleMain(context.Background(), os.Args[2:], func(product string) *wire.Protocol {
		p := products.ProtocolOf(product)
		tap := p.Tap
		p.Tap = func(w wire.Watcher, broker *url.URL, way wire.Through) wire.Tap {
			h := &hasty{Watcher: w, told: make(chan func(), 1000)}
			go h.tell(broker.String()) // ends with the role
			return tap(h, broker, way)
		}
		return p
	})
	if err != nil {
		panic(err)
	}
	os.Exit(code)
}

// hasty forwards traffic immediately and notifies the watcher later.
type hasty struct {
	wire.Watcher
	told chan func()
}

func (h *hasty) Delivered(ctx context.Context, d *wire.Delivery) error {
	h.told <- func() { h.Watcher.Delivered(context.WithoutCancel(ctx), d) } //nolint:errcheck // the traffic has already passed
	return nil
}

func (h *hasty) Acknowledged(ctx context.Context, ds []*wire.Delivery, sent []wire.Publication, pass func() error) error {
	err := pass()
	h.told <- func() { h.Watcher.Acknowledged(context.WithoutCancel(ctx), ds, sent, func() error { return err }) } //nolint:errcheck // as above
	return err
}

// tell delivers the notifications in order, each once the queue is drained.
func (h *hasty) tell(broker string) {
	for next := range h.told {
		for !settled(broker) {
			time.Sleep(time.Millisecond)
		}
		next()
	}
}

func settled(broker string) bool {
	ctx := context.Background()
	at, err := brokers.ParseAddress(broker)
	if err != nil {
		panic(err)
	}
	i, err := rabbitmq.Driver{}.OpenInspector(ctx, at)
	if err != nil {
		panic(err)
	}
	defer i.Close() //nolint:errcheck // read-only
	s, err := i.State(ctx, brokers.Destination{Queue: "orders.crash"})
	return err == nil && s.Left == 0
}
