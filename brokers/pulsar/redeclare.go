package pulsar

import (
	"bytes"
	"context"
	"path"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// Redeclare creates the durable subscriptions in all that a client has sent on a connection, with their topics.
func (d Driver) Redeclare(ctx context.Context, at brokers.Address, requests []byte) error {
	const topic, subscription, durable = 1, 2, 8 // the fields of CommandSubscribe
	in := bytes.NewReader(requests)
	for f, end := wire.Read(in); end == nil; f, end = wire.Read(in) {
		if f.Kind != wire.Subscribe || f.Number(durable, 1) == 0 || strings.HasPrefix(f.Text(topic), "non-persistent:") {
			continue
		}
		if err := d.Prepare(ctx, at, brokers.Destination{Topic: path.Base(f.Text(topic)), Group: f.Text(subscription)}); err != nil {
			return err
		}
	}
	return nil
}
