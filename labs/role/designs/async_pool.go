package designs

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

// poolSize is the number of workers. A single worker would hide that work can be reordered.
const poolSize = 2

// AsyncPool passes the delivery to a worker pool and acknowledges at once. A crash loses the
// messages in the pool, because the broker no longer has copies.
type AsyncPool struct {
	work sync.WaitGroup
	room chan struct{}

	mu   sync.Mutex
	errs []error
}

// NewAsyncPool returns an idle pool.
func NewAsyncPool() *AsyncPool { return &AsyncPool{room: make(chan struct{}, poolSize)} }

// Drain waits for the workers and returns their fatal errors.
func (p *AsyncPool) Drain(context.Context) error {
	p.work.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	err := errors.Join(p.errs...)
	p.errs = nil
	return err
}

// Handle starts a worker, then acknowledges. The worker commits the marker with the row.
func (p *AsyncPool) Handle(ctx context.Context, w *Work) error {
	select {
	case p.room <- struct{}{}:
	case <-ctx.Done():
		return fmt.Errorf("wait for a worker: %w", ctx.Err())
	}
	p.work.Go(func() {
		defer func() { <-p.room }()
		err := w.commitMarkerAndRow(ctx)
		if err != nil {
			err = w.Blame(err)
		}
		if err != nil {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.errs = append(p.errs, err)
		}
	})
	return w.Ack(ctx)
}
