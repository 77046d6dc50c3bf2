package pulsar

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// inspector asks the admin API.
type inspector struct{ a *admin }

// OpenInspector connects to the broker and its admin API. The URL parameter
// admin=http://host:port locates the API; the default is port 8080 of the broker's host.
func (Driver) OpenInspector(ctx context.Context, at brokers.Address) (brokers.Inspector, error) {
	a, err := enter(ctx, at)
	if err != nil {
		return nil, err
	}
	return newInspector(a), nil
}

func newInspector(a *admin) *inspector {
	// The runner polls often, so spare the broker a new connection and gzip for each small response.
	a.http = &http.Client{Transport: &http.Transport{DisableCompression: true}}
	return &inspector{a}
}

// State returns the subscription's current metrics. A topic without the subscription has
// no backlog to report and is also ErrNotFound.
func (i *inspector) State(ctx context.Context, d brokers.Destination) (brokers.State, error) {
	start := time.Now()
	st, err := i.a.stats(ctx, d)
	if err != nil {
		return brokers.State{}, err
	}
	sub, ok := st.Subscriptions[d.OnWire(d.Readers())]
	if !ok {
		return brokers.State{}, fmt.Errorf("inspect topic %s: %w: %w: no subscription %s", d.Topic, brokers.ErrRefused, brokers.ErrNotFound, d.Readers())
	}
	consumers := int64(len(sub.Consumers))
	unacknowledged := &sub.Unacknowledged
	singleReader := sub.Type == "Exclusive" || sub.Type == "Failover"
	if consumers > 0 && singleReader {
		unacknowledged = nil // the broker does not count these and always reports 0
	}
	return brokers.State{Left: sub.Backlog, Idle: consumers == 0 && sub.Unacknowledged == 0, Took: time.Since(start), Figures: map[string]*int64{
		"backlog": &sub.Backlog, "unacknowledged": unacknowledged, "pending": &sub.Delayed, "consumers": &consumers,
	}}, nil
}

// Close closes the connection.
func (i *inspector) Close() error {
	i.a.http.CloseIdleConnections()
	return nil
}
