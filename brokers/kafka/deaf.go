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

// deafness is what a client's connections share when one answer is to be lost on its way.
type deafness struct {
	secure bool
	due    atomic.Bool // the next answer to a produce request is to be lost
	lost   atomic.Bool // it was
}

// dial makes connections that can lose it.
func (d *deafness) dial() kgo.Opt {
	return kgo.Dialer(func(ctx context.Context, _, hostPort string) (net.Conn, error) {
		c, err := brokers.Dial(ctx, hostPort, d.secure)
		if err != nil {
			return nil, err
		}
		return &deaf{Conn: c, shared: d}, nil
	})
}

// deaf is one of them.
type deaf struct {
	net.Conn
	shared *deafness
	asked  atomic.Bool // the produce request went out here
}

// Write sees a request as a whole: its length, and then its key.
func (c *deaf) Write(b []byte) (int, error) {
	if len(b) >= 6 && int16(binary.BigEndian.Uint16(b[4:])) == int16(kmsg.Produce) && c.shared.due.CompareAndSwap(true, false) {
		c.asked.Store(true)
	}
	return c.Conn.Write(b)
}

// Read takes the first bytes of the answer, so that the broker has certainly stored what
// was sent, and ends the connection with them.
func (c *deaf) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if err != nil || !c.asked.Load() {
		return n, err
	}
	c.shared.lost.Store(true)
	return 0, fmt.Errorf("%w: the answer was lost, as the scenario says", errors.Join(brokers.ErrConnectionLost, c.Close()))
}
