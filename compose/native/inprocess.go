package native

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/standin"
	"github.com/mqlab/mqlab/compose"
)

// InProcess is the provider that runs simulated brokers in mqlab's own process, which saves two
// process starts. Such a broker can be neither killed nor kept.
type InProcess struct{ StandIns }

// Start opens a simulated broker.
func (InProcess) Start(ctx context.Context, o *compose.Opener, d brokers.Driver) (compose.Running, error) {
	// An interrupted run still needs its broker for the clean-up.
	server, err := o.Product(d.Name()).StandIn(context.WithoutCancel(ctx), standin.Options{})
	if err != nil {
		return nil, fmt.Errorf("start the simulated %s: %w", d.Name(), err)
	}
	at, err := brokers.ParseAddress(server.URL())
	if err != nil {
		return nil, errors.Join(err, server.Close())
	}
	return hosted{simulatedOrigin(o, d, at), sync.OnceValue(server.Close)}, nil
}

var errHosted = errors.New("the broker runs in mqlab's own process")

// hosted is a broker of InProcess.
type hosted struct {
	origin brokers.Origin
	close  func() error
}

func (h hosted) Origin() brokers.Origin               { return h.origin }
func (h hosted) Release() error                       { return h.close() }
func (hosted) Died() <-chan struct{}                  { return nil }
func (hosted) Log() []byte                            { return nil }
func (hosted) Record() compose.Kept                   { return compose.Kept{} }
func (hosted) Keep() error                            { return errHosted }
func (hosted) Act(context.Context, brokers.Act) error { return errHosted }
