package rocketmq

import (
	"bytes"
	"context"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// Redeclare creates the topics that a client has created on a connection. requests is all that it has sent.
func (d Driver) Redeclare(ctx context.Context, at brokers.Address, requests []byte) error {
	in := bytes.NewReader(requests)
	for f, end := wire.Read(in); end == nil; f, end = wire.Read(in) {
		if f.Code != wire.CreateTopic || f.Flag&wire.Answer != 0 {
			continue
		}
		if err := d.PreparePartitions(ctx, at, brokers.Destination{Topic: f.Fields["topic"]}, int(f.Number("writeQueueNums"))); err != nil {
			return err
		}
	}
	return nil
}
