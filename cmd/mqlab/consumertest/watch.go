package consumertest

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
)

// The session is the proxy's wire.Watcher. These methods turn its calls into moments.

func (s *session) Subscribed(sub wire.Subscription) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.launcher.Outsider() || s.program == nil {
		s.refused = launch.ErrOutsider
		return
	}
	s.program.subscriptions++
	s.reads[sub.To] = true
	switch {
	case !s.tested(sub.To):
		s.elsewhere = cmp.Or(s.elsewhere, sub.To)
		return
	case sub.By != "" && sub.By != s.dest.Readers():
		s.refused = fmt.Errorf("the command reads %s in the group %s, not in %s; name its group with --group", sub.To, sub.By, s.dest.Readers())
		return
	case sub.Standby && s.current.Halt.How != labs.HowTwin:
		return
	}
	if !s.subscribed {
		s.moved, s.advanced = time.Now(), time.Now()
	}
	s.subscription, s.subscribed = sub, true
	s.current.note(nil, "subscribed", "destination", s.dest.Name(), "prefetch", strconv.Itoa(sub.Prefetch), "settled", strconv.FormatBool(sub.Settled))
}

// tested reports whether a name means the tested queue. AMQP allows an empty name for the
// queue that was declared last.
func (s *session) tested(name string) bool { return name == "" || name == s.dest.Name() }

func (s *session) Refused(why error) { s.locked(func() { s.refused = cmp.Or(s.refused, why) }) }

func (s *session) MayPublish(queue string) {
	s.locked(func() { s.publisher = s.publisher || queue != s.dest.Name() })
}

func (s *session) Missing(name string) {
	s.locked(func() { s.missing = s.missing || name == s.dest.Name() })
}

// Delivered never fails: a struck program cannot read the message anyway, and the proxy must
// go on reading until the broker has confirmed the end of the connection.
func (s *session) Delivered(ctx context.Context, d *wire.Delivery) error {
	numbers := s.about(d)
	if numbers == nil && s.tested(d.From) {
		s.locked(func() { s.others++ })
	}
	err := s.pass(ctx, moment.Moment{Verb: moment.Delivery, Numbers: numbers}, func() error {
		for _, n := range numbers {
			m := s.messages[n]
			m.deliver(d, s.program, s.tested(d.From))
			m.deliveredIn, s.program.used = s.current, true
			m.trial.awaited--
			m.trial.note(m, "received", "redelivered", d.Redelivered)
			s.moved = time.Now()
			if !s.habits.topic {
				s.inHand[d] = ctx
			}
		}
		if d.Settled {
			s.settle([]*wire.Delivery{d}, numbers, autoAcked)
		}
		return nil
	})
	if err != nil && d.Settled {
		s.locked(func() { s.settle(nil, numbers, autoAcked) })
	}
	return nil
}

func (s *session) Acknowledged(ctx context.Context, ds []*wire.Delivery, sent []wire.Publication, forward func() error) error {
	numbers, publishes := s.about(ds...), s.publishes(sent)
	return s.pass(ctx, moment.Moment{Verb: moment.Ack, Numbers: numbers}, func() error {
		if err := forward(); err != nil {
			return err
		}
		s.publish(sent, publishes)
		s.transacts = s.transacts || sent != nil
		end := acked
		if s.program.stopping {
			end = ackedStopping
		}
		s.settle(ds, numbers, end)
		s.noteAll(numbers, "acknowledged")
		return nil
	})
}

func (s *session) GivenBack(ds []*wire.Delivery, again bool) error {
	m := moment.Refusal(again)
	m.Numbers = s.about(ds...)
	return s.pass(context.Background(), m, func() error {
		if again {
			s.settle(ds, nil, unsettled)
		} else {
			s.settle(ds, m.Numbers, rejected)
		}
		s.noteAll(m.Numbers, "given_back", "requeued", strconv.FormatBool(again))
		return nil
	})
}

// Published makes one moment of a batch, because the broker gets all of its messages or none.
func (s *session) Published(ctx context.Context, sent []wire.Publication) error {
	publishes := s.publishes(sent)
	m := moment.Moment{Verb: moment.Publish, Target: sent[0].To}
	for _, p := range publishes {
		m.Numbers = append(m.Numbers, p.Numbers...)
	}
	m.Late = s.slow(ctx, m)
	return s.pass(ctx, m, func() error {
		s.publish(sent, publishes)
		return nil
	})
}

// publishes returns a moment for each publication.
func (s *session) publishes(sent []wire.Publication) (all line) {
	for _, p := range sent {
		all = append(all, moment.Moment{Verb: moment.Publish, Target: p.To, Numbers: s.mentioned(wire.Unzipped(p.Body), p.Labels)})
	}
	return all
}

// publish notes publications that reach the broker. The caller holds the lock.
func (s *session) publish(sent []wire.Publication, publishes line) {
	for i, p := range sent {
		m := publishes[i]
		for _, n := range m.Numbers {
			s.messages[n].publish(p)
		}
		if kind := moment.General(p.To + " " + string(p.Body)); len(s.messages) == 0 {
			s.greetings[kind] = true
		} else if m.Numbers == nil && !s.greetings[kind] {
			s.current.unmarked[moment.General(p.To)]++
		}
		s.worked(m, "published")
	}
}

// changed is called by the tracer before each lasting change.
func (s *session) changed(ctx context.Context, m moment.Moment, data []byte) {
	m.Numbers = s.mentioned(data, m.Target)
	m.Late = s.slow(ctx, m)
	s.pass(ctx, m, func() error { //nolint:errcheck // a killed thread does not continue
		s.worked(m, "changed")
		return nil
	})
}

// worked notes a change or a publish. A moment that repeats itself, such as a polling query,
// does not keep the program from being at rest.
func (s *session) worked(m moment.Moment, status string) {
	startUpWrite := !s.subscribed && status == "changed"
	if m.Numbers == nil && startUpWrite {
		return // a runtime makes hundreds of writes when it starts
	}
	name := m.Name()
	var about *message
	for _, n := range m.Numbers {
		msg := s.messages[n]
		if !msg.work[name] && len(msg.work) < mostWork {
			msg.work[name], s.moved = true, time.Now()
		}
		if about == nil || msg.trial == s.current {
			about = msg
		}
	}
	rewrite := !s.subscribed && m.Numbers != nil && !m.Provisional
	if rewrite && len(s.program.rewrites) < fewAlike {
		s.program.rewrites = append(s.program.rewrites, m)
	}
	if !m.Provisional && len(s.current.line) > 0 {
		s.current.note(about, status, "moment", m.String())
	}
}

// mostWork bounds the different moments that count as movement for one message.
const mostWork = 100

func (s *session) settle(ds []*wire.Delivery, numbers []string, end ending) {
	for _, d := range ds {
		delete(s.inHand, d)
	}
	for _, n := range numbers {
		m := s.messages[n]
		s.moved = time.Now()
		if m.ending == unsettled {
			s.advanced = s.moved
		}
		m.settle(ds, end)
	}
}

func (s *session) noteAll(numbers []string, status string, pairs ...string) {
	for _, n := range numbers {
		s.messages[n].trial.note(s.messages[n], status, pairs...)
	}
}

// about returns the numbers of the test's messages among the deliveries.
func (s *session) about(ds ...*wire.Delivery) (numbers []string) {
	for _, d := range ds {
		numbers = append(numbers, s.mentioned(wire.Unzipped(d.Body), d.ID+" "+d.Labels)...)
	}
	return numbers
}
