package discover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/sources"
)

// This file gives a program its samples one at a time, in real time and without any fault.

// The silences after which a program is done with a sample.
const (
	afterAck     = 50 * time.Millisecond
	afterHalf    = 300 * time.Millisecond // it has either acknowledged the sample or changed something
	unanswered   = 2 * time.Second        // the delivery or the ack has not come
	longestWait  = 20 * time.Second       // for a batch that a timer ends, or for the partitions of a group
	shiftedStart = 370 * time.Millisecond
)

// Survey is the result of Program.Survey.
type Survey struct {
	Found
	Samples []message.Sample // with the IDs that their producer has given them this time
	Traces  []Trace          // of each sample
	// Blind says why the traces show no work, or is empty.
	Blind string
}

// Survey shows which way each sample takes through the program. tested is the queue or topic that the user has named, if any.
// limit bounds the time, unless it is 0. The sandbox must have a broker.
func (p Program) Survey(ctx context.Context, d brokers.Driver, tested string, limit time.Duration) (s Survey, err error) {
	f := feeding{Program: p, driver: d, tested: tested, looks: true}
	if limit > 0 {
		f.end = time.Now().Add(limit)
	}
	for range mostLateDatabases + 1 {
		if s, err = f.survey(ctx); !errors.Is(err, sandbox.ErrOutdated) {
			break
		}
	}
	return s, err
}

// mostLateDatabases bounds the databases that a program first uses for a message. Each makes the survey begin again.
const mostLateDatabases = 8

// survey begins with a snapshot. After sandbox.ErrOutdated, the next one has the missing database.
func (f feeding) survey(ctx context.Context) (s Survey, err error) {
	saved, err := f.box.Save(ctx)
	if err != nil {
		return s, err
	}
	defer func() {
		if errors.Is(err, sandbox.ErrOutdated) {
			err = cmp.Or(f.box.Restore(ctx, saved), err)
		}
		err = errors.Join(err, saved.Close())
	}()
	if s, err = f.all(ctx); err != nil || s.Blind != "" {
		return s, err
	}
	repeat := func(f feeding) (Survey, error) {
		if err := f.box.Restore(ctx, saved); err != nil {
			return Survey{}, err
		}
		return f.all(ctx)
	}
	if pathsDiffer(s.Traces) { // a timer may have written while a sample was handled, and is unlikely to meet the same one again
		f.pause = shiftedStart
		again, err := repeat(f)
		if err != nil || again.Blind != "" {
			return again, err
		}
		for i := range s.Traces {
			t := &s.Traces[i]
			t.Work = slices.DeleteFunc(t.Work, func(step string) bool { return !slices.Contains(again.Traces[i].Work, step) })
		}
	}
	if _, protocol := f.box.Broker(); !protocol.HoldsGroupsBack {
		return s, nil
	}
	for _, f.only = range s.rivals() {
		alone, err := repeat(f)
		if err != nil {
			return s, err
		}
		s.noteIdle(f.only, alone)
	}
	return s, nil
}

// rivals returns the groups that read the topic of a sample beside another group.
func (s Survey) rivals() []wire.Subscription {
	return slices.DeleteFunc(slices.Clone(s.Subscriptions), func(sub wire.Subscription) bool {
		isShared := slices.ContainsFunc(s.Subscriptions, func(o wire.Subscription) bool { return o.To == sub.To && o.By != sub.By })
		return !isShared || !slices.ContainsFunc(s.Traces, func(t Trace) bool { return slices.Contains(t.From, sub.To) })
	})
}

// noteIdle takes a survey in which a single group has read its topic.
func (s Survey) noteIdle(group wire.Subscription, alone Survey) {
	for i, t := range alone.Traces {
		if alone.Blind == "" && len(t.Work) == 0 && slices.Contains(t.From, group.To) {
			s.Traces[i].IdleGroups = append(s.Traces[i].IdleGroups, group.By)
		}
	}
}

// IsIdle reports whether no sample of a kind has work in a group.
func (s Survey) IsIdle(k Kind, group string) bool {
	return !slices.ContainsFunc(k.Samples, func(i int) bool { return !slices.Contains(s.Traces[i].IdleGroups, group) })
}

// HandleEarlier lets the program handle the messages on which its samples depend. The sandbox then has their work, and an
// empty broker.
func (p Program) HandleEarlier(ctx context.Context, d brokers.Driver, tested string) error {
	p.Test = new(*p.Test)
	p.Samples = p.Earlier
	return p.box.WithSpareBroker(ctx, func(brokers.Address, wire.Protocol) error {
		s, err := feeding{Program: p, driver: d, tested: tested}.all(ctx)
		if err == nil && s.Blind != "" {
			return errors.New(s.Blind)
		}
		return err
	})
}

// feeding is one start of a program that gets all its samples.
type feeding struct {
	Program
	driver brokers.Driver
	tested string
	looks  bool          // at the stores, after each sample
	pause  time.Duration // before the first sample
	end    time.Time     // may be zero
}

func (f feeding) all(ctx context.Context) (s Survey, err error) {
	s.Samples = f.Samples
	control, protocol := f.box.Broker()
	s.Found, err = f.subscribe(ctx, f.driver, control.Origin().Address, protocol, func(ctx context.Context, running subscribed) (err error) {
		running.await(ctx, longestWait, running.watcher.hasPartitions)
		running.await(ctx, f.pause, func() bool { return false })
		targets := running.targets(f.Samples, f.tested)
		if s.Traces, s.Blind, err = f.each(ctx, running, targets); s.Blind != "" {
			s.Traces = blindTraces(targets)
		}
		return err
	})
	return s, err
}

func (f feeding) each(ctx context.Context, running subscribed, targets []string) (traces []Trace, blind string, _ error) {
	type way struct {
		to string
		message.Route
	}
	traces, isRead, expectsAck := make([]Trace, len(targets)), map[way]bool{}, true
	common := commonWords(f.Samples)
	before, err := f.look(ctx)
	for i := 0; i < len(targets) && err == nil; i++ {
		sample := f.Samples[i]
		wasRead, known := isRead[way{sample.To, sample.Route}]
		if targets[i] == "" || known && !wasRead {
			continue
		}
		if !f.end.IsZero() && time.Now().After(f.end) {
			return nil, "--budget has left no time for each sample", nil
		}
		if err := f.send(ctx, running, i, targets[i]); err != nil {
			return nil, "", fmt.Errorf("send sample %d: %w", i+1, err)
		}
		if !running.await(ctx, longestWait, func() bool { return running.isDone(expectsAck) }) {
			return nil, fmt.Sprintf("the program has not finished sample %d", i+1), ctx.Err()
		}
		e, after := running.watcher.guard.diary.read(), before
		if isMeant := wasRead || sample.To == targets[i] && sample.Tag == ""; e.from == nil && isMeant {
			e.from = []string{targets[i]} // it must not pass for the message of another service
		}
		isRead[way{sample.To, sample.Route}], expectsAck = e.from != nil, expectsAck && e.inHand == 0
		if e.changes {
			after, err = f.look(ctx)
		}
		traces[i], before = traceOf(sample, common, e, changedPlaces(before, after, f.Test)), after
	}
	return traces, "", err
}

func (f feeding) look(ctx context.Context) (store.Difference, error) {
	if !f.looks {
		return store.Difference{}, nil
	}
	return f.box.Changes(ctx)
}

// send takes it for no error if the broker has no way for a sample, which may be meant for another service.
func (f feeding) send(ctx context.Context, running subscribed, i int, to string) error {
	seeded := (&scenario.Scenario{Seed: f.Seed}).Generate("", int64(i+1)).At(time.Now())
	if err := probe.Write(ctx, seeded.Seed); err != nil {
		return err
	}
	running.watcher.guard.diary.begin()
	sc := &scenario.Scenario{Destination: brokers.Named(f.driver, to), Test: &scenario.Test{Route: f.Route, Samples: f.Samples[i : i+1]}}
	control, _ := f.box.Broker()
	err := sources.SendSample(ctx, sources.Config{Scenario: sc, Driver: f.driver, Broker: control, Supplier: running.supplier}, int64(i+1))
	if errors.Is(err, brokers.ErrRefused) || errors.As(err, new(history.Obstacle)) {
		return nil
	}
	return err
}

// await reports whether a condition has come true within some time, and while the program was running.
func (s subscribed) await(ctx context.Context, most time.Duration, done func() bool) bool {
	for began := time.Now(); !done(); {
		select {
		case <-ctx.Done():
			return false
		case <-s.process.Done():
			return false
		case <-time.After(tick):
		}
		if time.Since(began) > most {
			return false
		}
	}
	return true
}

// isDone reports whether the program has finished the latest sample, or has not got it. expectsAck is false for a program
// that acknowledges by a timer.
func (s subscribed) isDone(expectsAck bool) bool {
	e := s.watcher.guard.diary.read()
	idle, _ := s.process.Idle()
	switch silence, settled := time.Since(e.latest), e.inHand == 0; {
	case !idle:
		return false
	case e.from == nil:
		return silence > unanswered
	case settled && e.changes:
		return silence > afterAck
	case !settled && expectsAck:
		return e.changes && silence > unanswered
	default:
		return (settled || e.changes) && silence > afterHalf
	}
}

// targets returns the queue or topic through which each sample can reach the program, or "". If no sample names one of
// its subscriptions, all go to the tested one, or else to the only one.
func (f Found) targets(samples []message.Sample, tested string) []string {
	targets := make([]string, len(samples))
	for i, sample := range samples {
		takes := func(s wire.Subscription) bool {
			first, _ := message.OfAlias(s.To)
			isBound := func(r message.Route) bool { return r.Exchange != "" && r.Exchange == sample.Exchange }
			return s.To == sample.To || isBound(first) || slices.ContainsFunc(f.Routes[s], isBound)
		}
		if at := slices.IndexFunc(f.Subscriptions, takes); at >= 0 {
			targets[i] = f.Subscriptions[at].To
		}
	}
	if slices.ContainsFunc(targets, func(to string) bool { return to != "" }) {
		return targets
	}
	if tested == "" && len(f.Subscriptions) == 1 {
		tested = f.Subscriptions[0].To
	}
	return slices.Repeat([]string{tested}, len(samples))
}
