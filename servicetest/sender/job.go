package sender

import (
	"bytes"
	"context"
	"io"
	"sync/atomic"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
)

// SendJobLosingAnswer is SendLosingConfirm for a queue without a proxy. The confirm is the answer to the
// first request with the job's number.
func (c *Command) SendJobLosingAnswer(ctx context.Context, f scenario.Fixture, output io.Writer) (lost bool, err error) {
	var once atomic.Bool
	err = c.sendTampered(ctx, f, output, func(request []byte) bool {
		return bytes.Contains(request, []byte(f.Number)) && !once.Swap(true)
	})
	return once.Load(), err
}

// SendJobTruncated is Send, but the JSON around the job's number loses its closing bracket on the way to
// the queue. The request keeps its length, so the server can still read it.
func (c *Command) SendJobTruncated(ctx context.Context, f scenario.Fixture, output io.Writer) (truncated bool, err error) {
	var once atomic.Bool
	err = c.sendTampered(ctx, f, output, func(request []byte) bool {
		if i := moment.ClosingBracket(request, f.Number); i >= 0 {
			request[i] = ' '
			once.Store(true)
		}
		return false
	})
	return once.Load(), err
}

func (c *Command) sendTampered(ctx context.Context, f scenario.Fixture, output io.Writer, tamper func([]byte) bool) error {
	c.launcher.Tamper = tamper
	defer func() { c.launcher.Tamper = nil }()
	return c.Send(ctx, f, output)
}
