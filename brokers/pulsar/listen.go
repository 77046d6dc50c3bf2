package pulsar

import (
	"context"
	"fmt"

	"github.com/apache/pulsar-client-go/pulsar"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// Listen implements brokers.Listener with a subscription that is not durable.
func (Driver) Listen(ctx context.Context, at brokers.Address, l brokers.Listening) error {
	a, err := enter(ctx, at)
	if err != nil {
		return err
	}
	d := brokers.Destination{Topic: l.Topic}
	if err := a.find(ctx, d); err != nil {
		return fmt.Errorf("find topic %s: %w", l.Topic, err)
	}
	link, err := newLink(a.site, "mqlab record")
	if err != nil {
		return err
	}
	defer link.close(context.WithoutCancel(ctx), func() {}) // the client closes its reader
	options := pulsar.ReaderOptions{Topic: a.site.topic(d), StartMessageID: pulsar.LatestMessageID()}
	if l.Earlier {
		options.StartMessageID = pulsar.EarliestMessageID()
	}
	var reader pulsar.Reader
	if err := link.call(ctx, func() (err error) { reader, err = link.client.CreateReader(options); return err }); err != nil {
		return fmt.Errorf("open a reader for topic %s: %w", l.Topic, err)
	}
	l.Ready()
	for {
		m, err := reader.Next(ctx)
		if err != nil {
			return fmt.Errorf("read topic %s: %w", l.Topic, err)
		}
		l.Take(wire.Unpacked{Body: m.Payload(), Key: m.Key(), Properties: m.Properties()}.Sample(l.Topic))
	}
}
