package program

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
)

// This file handles the events that the proxy reports about an external program.

// Refused aborts a run that the proxy cannot fully observe. Only the first reason is kept.
func (c *consumer) Refused(why error) {
	select {
	case c.failed <- why:
	default:
	}
}

// Missing aborts the run if the program waits for the lab's destination, which does not exist.
func (c *consumer) Missing(name string) {
	if name == c.Destination.Name() {
		c.Refused(fmt.Errorf("nothing to test: there is no %s %s", c.Destination.Kind(), name))
	}
}

// identify finds the run's message that a delivery carries.
func (c *consumer) identify(d *wire.Delivery) (e scenario.Envelope, ours bool) {
	body, matcher := wire.Unzipped(d.Body), c.matcher()
	inBody, inLabels := matcher.Find(body), matcher.Find([]byte(d.Labels))
	for _, name := range c.Lab.Scenario.Messages {
		f := c.Lab.Fixtures[name]
		matchesBodyOrID := f.Number == "" && bytes.Equal(f.Body, body) || f.Envelope.MessageID == d.ID || slices.Contains(inBody, f.Number)
		if matchesBodyOrID {
			return f.Envelope, true
		}
		if slices.Contains(inLabels, f.Number) {
			e, ours = f.Envelope, true
		}
	}
	return e, ours
}

// about returns the fields that start a log line about a message.
func (c *consumer) about(e scenario.Envelope) []scenario.Pair {
	return append(e.Pairs(), scenario.Pair{Key: "destination", Value: c.Destination.Name()})
}

// Subscribed validates and logs the program's subscription.
func (c *consumer) Subscribed(s wire.Subscription) {
	if s.To != "" && s.To != c.Destination.Name() {
		time.AfterFunc(subscriptionGap, func() { // some programs, such as Celery, also subscribe to private queues
			select {
			case <-c.ready:
			default:
				c.Refused(fmt.Errorf("nothing to test: the command reads %s, not %s", s.To, c.Destination.Name()))
			}
		})
		return
	}
	if s.By != "" && s.By != c.Destination.Readers() {
		c.Refused(fmt.Errorf("%w: the command reads %s in the group %s, not in %s", brokers.ErrRefused, s.To, s.By, c.Destination.Readers()))
		return
	}
	if c.proxy.Outsider() {
		c.Refused(launch.ErrOutsider)
		return
	}
	c.Log("subscribed", scenario.Pair{Key: "destination", Value: s.To}, number("prefetch", int64(s.Prefetch)), scenario.Pair{Key: "settled", Value: strconv.FormatBool(s.Settled)},
		scenario.Pair{Key: "alone", Value: strconv.FormatBool(s.Alone)}, scenario.Pair{Key: "transient", Value: strconv.FormatBool(s.Transient)})
	c.once.Do(func() { close(c.ready); close(c.Connected) })
}

// Delivered reports the after-delivery checkpoint before the program receives the message.
func (c *consumer) Delivered(ctx context.Context, d *wire.Delivery) error {
	e, ours := c.identify(d)
	if !ours {
		c.others.Add(1)
		return nil
	}
	if d.Redelivered != "false" && c.Step.Halt == nil {
		c.again.Store(true)
	}
	c.received.Add(1)
	c.Log("received", append(c.about(e), number("attempt", 1), scenario.Pair{Key: "redelivered", Value: cmp.Or(d.Redelivered, string(brokers.Unknown))})...)
	return c.stop(ctx, gate.AfterDelivery, e)
}

// Acknowledged forwards an acknowledgement between the before-ack and after-ack checkpoints. A
// batch acknowledgement reaches the checkpoints once per message.
func (c *consumer) Acknowledged(ctx context.Context, ds []*wire.Delivery, sent []wire.Publication, forward func() error) error {
	pass := func() error {
		err := forward()
		if err == nil {
			c.logPublished(sent)
		}
		return err
	}
	var about []scenario.Envelope
	for _, d := range ds {
		if e, ours := c.identify(d); ours {
			about = append(about, e)
		}
	}
	if len(about) == 0 {
		return pass()
	}
	c.before(moment.Moment{Verb: moment.Ack})
	if err := c.stopBeforeAck(ctx, about); err != nil {
		return err
	}
	if !c.Gate.Stops(gate.AfterAck) {
		if err := pass(); err != nil {
			return err
		}
		c.acks.Add(1)
		for _, e := range about {
			c.Log("acknowledged", c.about(e)...)
		}
		return nil
	}
	// The program must not advance while the broker applies the acknowledgement.
	c.signalProgram(syscall.SIGSTOP)
	defer c.signalProgram(syscall.SIGCONT)
	if err := c.taken(ctx, int64(len(ds)), pass); err != nil {
		c.Refused(err)
		return err
	}
	for _, e := range about {
		c.Log("acknowledged", c.about(e)...)
		if err := c.stop(ctx, gate.AfterAck, e); err != nil {
			return err
		}
	}
	return nil
}

// stopBeforeAck reports the before-ack checkpoint for each message. The program is stopped
// meanwhile, because a program that acknowledges first would otherwise continue its work.
func (c *consumer) stopBeforeAck(ctx context.Context, messages []scenario.Envelope) error {
	if !c.Gate.Stops(gate.BeforeAck) {
		return nil
	}
	c.signalProgram(syscall.SIGSTOP)
	defer c.signalProgram(syscall.SIGCONT)
	for _, e := range messages {
		if err := c.stop(ctx, gate.BeforeAck, e); err != nil {
			return err
		}
	}
	return nil
}

// taken forwards an acknowledgement and waits until the broker's backlog has shrunk by n.
func (c *consumer) taken(ctx context.Context, n int64, pass func() error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, takenTimeout)
	defer cancel()
	i, err := c.Driver.OpenInspector(ctx, c.Address)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, i.Close()) }()
	before, err := c.atRest(ctx, i)
	if err == nil {
		err = pass()
	}
	for err == nil {
		var now brokers.State
		if now, err = i.State(ctx, c.Destination); err == nil && now.Left <= before.Left-n {
			return nil
		}
		before.Left = max(before.Left, now.Left) // a producer may still be sending
		time.Sleep(time.Millisecond)
	}
	return fmt.Errorf("the broker has not applied the acknowledgement, which may be part of a transaction: %w", err)
}

// atRest returns the broker's state once the backlog is stable. While the program is stopped,
// only producers change the backlog.
func (c *consumer) atRest(ctx context.Context, i brokers.Inspector) (brokers.State, error) {
	before, err := i.State(ctx, c.Destination)
	for err == nil {
		time.Sleep(restTime)
		var now brokers.State
		if now, err = i.State(ctx, c.Destination); err == nil && now.Left == before.Left {
			break
		}
		before = now
	}
	return before, err
}

// GivenBack logs the messages that the program rejected.
func (c *consumer) GivenBack(ds []*wire.Delivery, again bool) error {
	c.before(moment.Refusal(again))
	for _, d := range ds {
		if e, ours := c.identify(d); ours {
			c.Log("given_back", append(c.about(e), scenario.Pair{Key: "requeued", Value: strconv.FormatBool(again)})...)
		}
	}
	return nil
}

// Published logs the program's publications that refer to a message of the run.
func (c *consumer) Published(_ context.Context, sent []wire.Publication) error {
	c.before(moment.Moment{Verb: moment.Publish, Target: sent[0].To})
	c.logPublished(sent)
	return nil
}

func (c *consumer) logPublished(sent []wire.Publication) {
	for _, p := range sent {
		if e, ours := c.identify(&wire.Delivery{Body: p.Body}); ours && !p.Returned {
			c.Log("published", c.about(e)...)
		}
	}
}

// stop reports a checkpoint to the runner and carries out the decision.
func (c *consumer) stop(ctx context.Context, cp gate.Checkpoint, e scenario.Envelope) error {
	ctx = context.WithoutCancel(ctx) // the program keeps the message even if the connection closes
	for _, f := range c.Step.Faults() {
		messageMatches := f.Message == "" || c.Lab.Fixtures[f.Message].Envelope.MessageID == e.MessageID
		pausesHere := f.Kind != scenario.KindHalt && f.At == cp && messageMatches
		if !pausesHere || c.held.Swap(true) {
			continue
		}
		if !c.Lab.Scenario.ReaderOf(c.Step).Alone {
			c.proxy.Yield()
		}
		if f.Kind == scenario.KindFreeze {
			c.signalProgram(syscall.SIGSTOP)
			c.Log("cut", number("connections", int64(c.proxy.Forsake())))
			c.leaveGroup()
			defer c.signalProgram(syscall.SIGCONT)
		}
	}
	decision, err := c.Decide(ctx, cp, e.MessageID, e.AggregateID)
	if err != nil || decision != gate.Halt {
		return err
	}
	return c.strike(cp, e)
}
