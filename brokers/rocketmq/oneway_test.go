package rocketmq_test

import (
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/brokertest"
	"github.com/mqlab/mqlab/brokers/rocketmq"
	"github.com/mqlab/mqlab/brokers/standin"
	"github.com/mqlab/mqlab/brokers/standin/remoting"
)

// A one-way message is delivered but not confirmed.
func TestOneWay(t *testing.T) {
	s, err := remoting.Open(t.Context(), standin.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // never fails
	d, at, dest := rocketmq.Driver{}, brokertest.Address(t, s.URL()), brokers.Destination{Topic: "one-way"}
	if err := d.Prepare(t.Context(), at, dest); err != nil {
		t.Fatal(err)
	}
	p, err := d.OpenProducer(t.Context(), at, dest, brokers.ProducerOptions{Settings: brokers.Settings{"one-way": "true"}})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close(t.Context()) //nolint:errcheck // never fails
	if r, err := p.Send(t.Context(), brokers.Message{ID: "m1", Body: []byte("x")}); err != nil || !r.Unconfirmed {
		t.Errorf("the send returned %+v, %v", r, err)
	}
	c, err := d.OpenConsumer(t.Context(), at, dest, brokers.ConsumerOptions{ClientName: "c"})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(t.Context()) //nolint:errcheck // never fails
	if m, err := c.Receive(t.Context()); err != nil || m.Message().ID != "m1" {
		t.Errorf("received %v, %v", m, err)
	}
}
