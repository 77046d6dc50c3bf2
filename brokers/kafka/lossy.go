package kafka

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers"
)

// responseLoss is the state that a client's connections share to drop a single produce response.
type responseLoss struct {
	secure bool
	due    atomic.Bool // drop the next produce response
	lost   atomic.Bool // the response was dropped
}

// dial returns an option that wraps every connection in lossy.
func (d *responseLoss) dial() kgo.Opt {
	return kgo.Dialer(func(ctx context.Context, _, hostPort string) (net.Conn, error) {
		c, err := brokers.Dial(ctx, hostPort, d.secure)
		if err != nil {
			return nil, err
		}
		return &lossy{Conn: c, shared: d}, nil
	})
}

// lossy is a connection that can drop a produce response.
type lossy struct {
	net.Conn
	shared *responseLoss
	asked  atomic.Bool // this connection sent the produce request
}

// Write relies on b being a whole request, which starts with the length and the API key.
func (c *lossy) Write(b []byte) (int, error) {
	isProduce := len(b) >= 6 && int16(binary.BigEndian.Uint16(b[4:])) == int16(kmsg.Produce)
	if isProduce && c.shared.due.CompareAndSwap(true, false) {
		c.asked.Store(true)
	}
	return c.Conn.Write(b)
}

// Read waits for the first bytes of the response, which prove that the broker stored the
// record, and then closes the connection.
func (c *lossy) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if err != nil || !c.asked.Load() {
		return n, err
	}
	c.shared.lost.Store(true)
	return 0, fmt.Errorf("%w: response dropped by lose-answer", errors.Join(brokers.ErrConnectionLost, c.Close()))
}
