package sender

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
)

// SendJobLosingAnswer is SendLosingConfirm for a queue without a proxy. The confirm is the answer to the
// first request with the job's number.
func (c *Command) SendJobLosingAnswer(ctx context.Context, f scenario.Fixture, output io.Writer) (lost bool, err error) {
	var once, sent atomic.Bool
	traced := func(m moment.Moment, request []byte) {
		if m.Verb == moment.Send && bytes.Contains(request, []byte(f.Number)) {
			sent.Store(true)
		}
	}
	err = c.sendTampered(ctx, f, launch.Options{Output: output, Change: traced}, func(request []byte) bool {
		return bytes.Contains(request, []byte(f.Number)) && !once.Swap(true)
	})
	if err == nil && sent.Load() && !once.Load() {
		err = ErrEncrypted
	}
	return once.Load(), err
}

// SendJobTruncated is Send, but the JSON around the job's number loses its closing bracket on the way to
// the queue. The request keeps its length, so the server can still read it. The error wraps ErrRefused if the
// command has failed after the queue's server has answered that request with an error.
func (c *Command) SendJobTruncated(ctx context.Context, f scenario.Fixture, queue string, output io.Writer) (truncated bool, err error) {
	var once atomic.Bool
	w := &refusalWatch{queue: queue, number: f.Number}
	err = c.sendTampered(ctx, f, launch.Options{Output: output, Change: w.request, Answered: w.answer}, func(request []byte) bool {
		if i := moment.ClosingBracket(request, f.Number); i >= 0 {
			request[i] = ' '
			once.Store(true)
		}
		return false
	})
	switch {
	case err != nil && w.refused.Load():
		err = fmt.Errorf("%w: %w", ErrRefused, err)
	case err == nil && w.sent.Load() && !once.Load():
		err = ErrEncrypted
	}
	return once.Load(), err
}

func (c *Command) sendTampered(ctx context.Context, f scenario.Fixture, o launch.Options, tamper func([]byte) bool) error {
	c.launcher.Tamper = tamper
	defer func() { c.launcher.Tamper = nil }()
	if _, err := c.launcher.ShellWith(ctx, string(f.Body), o); err != nil {
		return fmt.Errorf("send with %q: %w", f.Body, err)
	}
	return nil
}
