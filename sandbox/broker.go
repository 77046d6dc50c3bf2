package sandbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/wire"
)

// Brokers makes the broker a part of a sandbox and of its snapshots. No broker can be rolled back, so a restore takes
// an empty one and repeats the declarations of all clients. Messages and offsets are not kept.
type Brokers struct {
	Driver brokers.Driver
	// Start returns an empty private broker, with a new value of its protocol.
	Start func(context.Context) (brokers.Control, wire.Protocol, error)
	// Prepare creates the queues or topics that mqlab itself provides. A restore calls it. It may be nil.
	Prepare func(context.Context, brokers.Address) error
}

// redeclarer is the driver of each product.
type redeclarer interface {
	Redeclare(ctx context.Context, at brokers.Address, requests []byte) error
}

// broker is a running broker of Config.Brokers.
type broker struct {
	control  brokers.Control
	protocol wire.Protocol
	journal  *journal
}

// Broker returns the broker of Config.Brokers, and the protocol for each proxy before it. Restore replaces both.
func (s *Sandbox) Broker() (brokers.Control, wire.Protocol) {
	return s.broker.control, s.broker.protocol
}

// StartBroker gives a broker to a sandbox that was opened without Config.Brokers.
func (s *Sandbox) StartBroker(ctx context.Context, b *Brokers) error {
	s.Brokers = b
	return s.renewBroker(ctx, nil)
}

// renewBroker starts a broker with the topology that some connections have declared.
func (s *Sandbox) renewBroker(ctx context.Context, connections [][]byte) error {
	if s.Brokers == nil {
		return nil
	}
	if err := s.ReleaseBroker(); err != nil {
		return err
	}
	control, protocol, err := s.Brokers.Start(s.ctx)
	if err != nil {
		return fmt.Errorf("start a broker: %w", err)
	}
	j := &journal{connections: slices.Clone(connections)}
	protocol.Record = j.record
	s.broker = broker{control, protocol, j}
	if connections != nil {
		if err := s.Brokers.redeclare(ctx, control.Origin().Address, connections); err != nil {
			return fmt.Errorf("restore the broker's topology: %w", err)
		}
	}
	return s.Connect(s.ctx, protocol, control.Origin().Address.URL())
}

// WithSpareBroker calls use with the broker of Config.Brokers, and then undoes all that use has sent to it.
func (s *Sandbox) WithSpareBroker(ctx context.Context, use func(brokers.Address, wire.Protocol) error) error {
	declared, err := s.broker.journal.save()
	if err == nil {
		err = use(s.broker.control.Origin().Address, s.broker.protocol)
	}
	if err != nil {
		return err
	}
	return s.renewBroker(ctx, declared)
}

// redeclare takes two rounds, because a binding may need a queue of mqlab or an exchange of a later connection.
func (b *Brokers) redeclare(ctx context.Context, at brokers.Address, connections [][]byte) error {
	driver, able := b.Driver.(redeclarer)
	if !able {
		return errors.ErrUnsupported
	}
	round := func() (err error) {
		for _, requests := range connections {
			err = cmp.Or(err, driver.Redeclare(ctx, at, requests))
		}
		return err
	}
	err := round()
	if b.Prepare != nil {
		err = cmp.Or(err, b.Prepare(ctx, at))
	}
	return cmp.Or(err, round())
}

// ReleaseBroker gives up the broker of Config.Brokers until the next restore.
func (s *Sandbox) ReleaseBroker() error {
	control := s.broker.control
	if control == nil {
		return nil
	}
	s.broker.control = nil
	return control.Release()
}

// journal holds what the clients have sent to a broker.
type journal struct {
	mu          sync.Mutex
	connections [][]byte
	size        int
}

// largestJournal is in bytes.
const largestJournal = 64 << 20

// record is the function of wire.Protocol.
func (j *journal) record() io.Writer {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.connections = append(j.connections, nil)
	return recording{j, len(j.connections) - 1}
}

type recording struct {
	*journal
	connection int
}

func (r recording) Write(b []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.size += len(b); r.size <= largestJournal {
		r.connections[r.connection] = append(r.connections[r.connection], b...)
	}
	return len(b), nil
}

// save returns nil only for a nil journal.
func (j *journal) save() ([][]byte, error) {
	if j == nil {
		return nil, nil
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.size > largestJournal {
		return nil, errors.New("the clients have sent more than 64 MB to the broker")
	}
	return append([][]byte{}, j.connections...), nil
}
