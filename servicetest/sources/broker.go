package sources

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	command "github.com/mqlab/mqlab/servicetest/sender"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Config describes a source on a broker.
type Config struct {
	Scenario *scenario.Scenario
	Driver   brokers.Driver
	Broker   brokers.Control
	Protocol wire.Protocol
	Clock    timing.Clock
	// Time and Fence confine the user's command for sending. Both may be nil.
	Time     *tracer.Clock
	Fence    *launch.Fence
	Patience time.Duration
	// OwnsPort reports whether the program's proxy listens on the broker's usual port.
	OwnsPort func() bool
	// Guessed is called if the command for sending is led to the broker on a guess. It may be nil.
	Guessed func(port uint16)
	// Supplier knows the routes to the program. It may be nil.
	Supplier *Supplier
	// Sends lets mqlab repeat what the command for sending has done in other runs. It requires a sandbox, and may be nil.
	Sends *command.Replays
}

// OnBroker returns the form of source that suits a broker: a queue, a subscription, offsets,
// or an outlet for events.
func OnBroker(c Config) Source {
	b := &broker{Config: c, dest: c.Scenario.DestinationOf("")}
	if c.Supplier == nil {
		b.Supplier = new(Topology).Supplier(c.Scenario, c.Driver, b.address)
	}
	b.sender = &sender{Config: &b.Config, producers: map[string]brokers.Producer{}}
	switch {
	case c.Scenario.OnlyRequests(), c.Scenario.Jobs():
		return outlet{b}
	case b.dest.Topic == "":
		return &queue{broker: b}
	case c.Protocol.Offsets == nil:
		return &subscription{topic{broker: b}}
	}
	return &offsets{topic: topic{broker: b}}
}

// broker is the part that all forms share.
type broker struct {
	Config
	dest        brokers.Destination
	sender      *sender
	inspector   brokers.Inspector // nil until the next question
	brokerClock brokers.Clock     // nil until the next skip
}

func (b *broker) address() brokers.Address { return b.Broker.Origin().Address }

func (b *broker) Send(ctx context.Context, p Parcel) error { return b.send(ctx, p, 0) }

func (b *broker) Spared() time.Duration { return b.Sends.Spared() }

func (b *broker) send(ctx context.Context, p Parcel, partition int) error {
	ctx, cancel := context.WithTimeout(ctx, max(b.Patience, timing.BrokerTimeout))
	defer cancel()
	err := b.sender.send(ctx, p, partition)
	if errors.Is(err, brokers.ErrUnroutable) || errors.Is(err, brokers.ErrNotFound) {
		return ErrGone
	}
	return err
}

func (b *broker) Ready(sub wire.Subscription) (bool, error) {
	tested := b.traits().Is(sub.To)
	otherGroup := tested && sub.By != "" && sub.By != b.dest.Readers()
	if sub.Filter != "" && !otherGroup {
		b.Supplier.Learn(sub.To, message.Tagged(sub.Filter))
	}
	switch {
	case !tested, otherGroup && b.dest.Group != "": // the program may have several groups
		return false, nil
	case otherGroup:
		return false, fmt.Errorf("the command reads %s in the group %s, not in %s; name its group with --group",
			sub.To, sub.By, b.dest.Readers())
	}
	return true, nil
}

func (b *broker) traits() history.Traits {
	return history.Traits{
		Name: b.dest.Name(), Noun: history.Word(b.dest.Kind()),
		Requests: b.Scenario.Request() != "", Retries: b.Scenario.Test.Retry,
		ChecksTime: b.Protocol.ChecksTime && b.Broker.Origin().Provider == "url", // mqlab's own brokers have no such limit
	}
}

// undecided describes the half messages about which the broker will ask the program.
func (b *broker) undecided() Pending {
	if b.Protocol.Undecided != nil && b.Protocol.Undecided() > 0 {
		return Pending{Backlog: "an undecided transaction", Undecided: true}
	}
	return Pending{}
}

func (b *broker) Create(ctx context.Context) error {
	for _, part := range b.Scenario.Parts() {
		if err := b.prepare(ctx, part.DestinationOf("")); err != nil && !errors.Is(err, brokers.ErrRefused) {
			return err
		}
	}
	return nil
}

// prepare creates a queue or topic. An existing topic keeps its partitions.
func (b *broker) prepare(ctx context.Context, d brokers.Destination) error {
	if driver, ok := b.Driver.(brokers.Partitioner); ok {
		return driver.PreparePartitions(ctx, b.address(), d, b.Scenario.Test.Partitions)
	}
	return b.Driver.Prepare(ctx, b.address(), d)
}

// createOutputs creates the further queues or topics that the program expects.
func (b *broker) createOutputs(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, timing.BrokerTimeout)
	defer cancel()
	for _, name := range b.Scenario.Test.Create {
		err := b.Driver.Check(brokers.Named(b.Driver, name))
		if err == nil {
			err = b.prepare(ctx, brokers.Named(b.Driver, name))
		}
		if err != nil {
			return history.Obstacle{Err: fmt.Errorf("create %q: %w", name, err)}
		}
	}
	return nil
}

// ask puts a question to the broker.
func (b *broker) ask(ctx context.Context, question func(context.Context, brokers.Inspector) error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, timing.BrokerTimeout)
	defer cancel()
	if b.inspector == nil {
		b.inspector, err = b.Driver.OpenInspector(ctx, b.address())
	}
	if err == nil {
		err = question(ctx, b.inspector)
	}
	if err != nil {
		return fmt.Errorf("ask the broker about %s: %w", b.dest.Name(), err)
	}
	return nil
}

func (b *broker) errShared() error {
	return history.Obstacle{Err: fmt.Errorf(
		"another consumer reads %s and would take the test's messages; stop that consumer or use another broker",
		b.dest.Name())}
}

func (b *broker) Restart(ctx context.Context) error {
	b.Close(ctx)
	if err := b.Broker.Act(ctx, brokers.Restart); err != nil {
		return fmt.Errorf("restart the broker: %w", err)
	}
	return nil
}

func (b *broker) Err() error {
	select {
	case <-b.Broker.Died():
		return errors.New("the broker died during the test")
	default:
		return nil
	}
}

// Close closes mqlab's own connections. They are reopened on demand.
func (b *broker) Close(ctx context.Context) {
	if b.inspector != nil {
		b.inspector.Close() //nolint:errcheck // the broker may be gone
		b.inspector = nil
	}
	b.closeClock()
	b.sender.close(ctx)
}
