package testcmd

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/report/secret"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/discover"
	"github.com/mqlab/mqlab/servicetest/history"
)

// This file turns a test with samples of several kinds into a test for each kind.

// mostKinds bounds the time of a test.
const mostKinds = 30

// kind is what the test of one kind of message has of its own.
type kind struct {
	queue, topic, group string
	samples, earlier    []message.Sample
	create, untested    []string
	feeds               []string // the subscriptions that its messages reach
	about               string
}

// unsurveyed is a test of the configuration file as it was read.
type unsurveyed struct {
	test  *testFlags
	flags *pflag.FlagSet // bound to test
}

// needsSurvey reports whether the messages of a test may be of several kinds. A server of --reach would keep the work of a survey.
func (f *testFlags) needsSurvey() bool {
	return f.messagesFrom != "" || len(f.reach) == 0 && len(f.surveyedSamples()) > 1
}

// takeKinds notes the kinds of message that the test's flags ask for.
func (l *learner) takeKinds(d brokers.Driver, r searchResult) error {
	f, s := l.test, r.survey()
	all, workless := s.Kinds()
	if tested := f.queue + f.topic; tested != "" {
		isElsewhere := func(t discover.Trace) bool { return !slices.Contains(t.From, tested) }
		all = slices.DeleteFunc(all, func(k discover.Kind) bool { return isElsewhere(k.Trace) })
		workless = slices.DeleteFunc(workless, func(i int) bool { return isElsewhere(s.Traces[i]) })
	}
	switch {
	case len(all) > mostKinds:
		return exit.Usagef("the messages take %d different paths, and the limit is %d; send fewer kinds, or choose some with --queue or --topic", len(all), mostKinds)
	case len(all) == 0 && f.messagesFrom != "":
		return exit.Usagef("the program has got none of the %d message(s) of --messages-from; it reads %s", len(s.Samples), strings.Join(namesOf(s.Subscriptions), ", "))
	case len(all) == 0 && f.queue+f.topic != "" && !f.lacksGroup(): // the test says what is wrong with the samples
		return nil
	case len(all) == 0:
		return l.choose(d, s.Found)
	}
	samples, needsProducer := l.samplesOf(r)
	omissions := untested(s, workless)
	for _, k := range all {
		working, idle := f.readersOf(s, k)
		for _, sub := range working {
			f.kinds = append(f.kinds, f.kindOf(d, s, k, sub, samples))
		}
		for _, sub := range idle {
			omissions = append(omissions, fmt.Sprintf("sample %d, which changes nothing in the group %s", k.Samples[0]+1, sub.By))
		}
	}
	s.Samples = samples
	f.meetings = f.meetingsOf(d, s, all)
	f.kinds[0].untested = omissions
	producer := f.producer()
	f.recorded.Producer = nil
	if needsProducer {
		f.recorded.Producer = producer
	}
	l.noteKinds(s, all)
	if isWhole := len(f.kinds) == 1 && f.sample != "" && f.queue+f.topic == ""; isWhole {
		working, _ := f.readersOf(s, all[0])
		return l.set(flagsOf(d, working[0])...)
	}
	return nil
}

// samplesOf returns the samples of a survey as a test keeps them, and whether their producer must run again. Those of a file
// may refer to variables. Those of a command lose the secrets in their bodies, because the test saves them.
func (l *learner) samplesOf(r searchResult) (samples []message.Sample, needsProducer bool) {
	if l.test.messagesFrom == "" {
		samples = l.test.surveyedSamples()
		for i := range samples {
			samples[i].Position = r.Samples[i].Position
		}
		return samples, r.Produced
	}
	samples, needsProducer = slices.Clone(r.Samples), r.Produced
	for i, hidden := range secret.ReferInSamples(&scenario.Test{Samples: r.Samples}, Surroundings(), nil).Samples {
		s := &samples[i]
		needsProducer = needsProducer || hidden.Body != s.Body || hidden.BodyBase64 != s.BodyBase64
		s.Body, s.BodyBase64 = secret.StandIn(hidden.Body, func(string) (string, bool) { return "", false }), hidden.BodyBase64
	}
	return samples, needsProducer
}

func (f *testFlags) kindOf(d brokers.Driver, s discover.Survey, k discover.Kind, sub wire.Subscription, samples []message.Sample) kind {
	pick := func(indexes []int) (picked []message.Sample) {
		for _, i := range indexes {
			picked = append(picked, samples[i])
		}
		return picked
	}
	own := kind{samples: withoutRepetitions(pick(k.Samples)), earlier: pick(k.Earlier), create: f.toCreate(s.Found, sub)}
	own.feeds = append(slices.Clip(k.From), history.InGroup(sub.To, sub.By))
	own.queue, own.topic, own.group = sourceOf(d, sub)
	own.about = fmt.Sprintf("%d message(s) like sample %d, from %s", len(own.samples), k.Samples[0]+1, sub.To)
	if k.Places != nil {
		own.about += "; they change " + strings.Join(k.Places, ", ")
	}
	return own
}

func sourceOf(d brokers.Driver, sub wire.Subscription) (queue, topic, group string) {
	if readsQueue(d) {
		return sub.To, "", ""
	}
	return "", sub.To, sub.By
}

// readersOf returns the subscriptions that a kind is tested for. Several groups may read one topic, and some of them may have
// nothing to do for that kind.
func (f *testFlags) readersOf(s discover.Survey, k discover.Kind) (working, idle []wire.Subscription) {
	wanted := wire.Subscription{To: cmp.Or(f.queue+f.topic, k.From[0]), By: f.group}
	for _, sub := range s.Subscriptions {
		switch {
		case sub.To != wanted.To, wanted.By != "":
		case s.IsIdle(k, sub.By):
			idle = append(idle, sub)
		default:
			working = append(working, sub)
		}
	}
	switch {
	case working != nil:
		return working, idle
	case idle != nil: // their tests say what is wrong with the samples
		return idle, nil
	}
	return []wire.Subscription{wanted}, nil
}

func namesOf(subscriptions []wire.Subscription) (names []string) {
	for _, s := range subscriptions {
		names = append(names, s.To)
	}
	return names
}

// untested names the samples that no kind stands for.
func untested(s discover.Survey, workless []int) (omissions []string) {
	if s.Blind != "" {
		omissions = append(omissions, "the kinds of message, because "+s.Blind)
	}
	for _, i := range workless {
		omissions = append(omissions, fmt.Sprintf("sample %d, which changes nothing", i+1))
	}
	return omissions
}

func (l *learner) noteKinds(s discover.Survey, kinds []discover.Kind) {
	unread := len(slices.DeleteFunc(slices.Clone(s.Traces), func(t discover.Trace) bool { return t.From != nil }))
	if s.Blind != "" {
		l.Note("the messages are sorted only by their destinations, because %s", s.Blind)
	}
	if unread > 0 {
		l.Note("the program does not read %d of the %d messages", unread, len(s.Traces))
	}
	if len(kinds) > 1 || l.test.messagesFrom != "" {
		l.Note("%d subscription(s), %d kind(s) of message", len(s.Subscriptions), len(kinds))
	}
}

// tests returns the complete test of each kind of message.
func (f *testFlags) tests() (tests []*testFlags, _ error) {
	if f.kinds == nil {
		whole := *f
		return []*testFlags{&whole}, whole.complete()
	}
	var fed []string
	for _, k := range f.kinds {
		fed = append(fed, k.feeds...)
	}
	for i, k := range f.kinds {
		t := *f
		t.queue, t.topic, t.group, t.untested, t.about = k.queue, k.topic, k.group, k.untested, k.about
		t.recorded.Messages, t.earlier, t.create = k.samples, k.earlier, slices.Concat(f.create, k.create)
		t.Exclude = slices.Concat(f.Exclude, fed)
		if len(f.kinds) > 1 {
			t.rename(f.nameOfKind(i))
		}
		if err := t.complete(); err != nil {
			return nil, err
		}
		tests = append(tests, &t)
	}
	return f.withMeetings(tests), nil
}

// nameOfKind returns a name such as orders, or orders-2 for the second kind in that queue.
func (f *testFlags) nameOfKind(i int) string {
	nameOf := func(k kind) string { return scenario.Kebab(f.name + " " + k.queue + k.topic) }
	namesakes := func(kinds []kind) int {
		return len(slices.DeleteFunc(slices.Clone(kinds), func(k kind) bool { return nameOf(k) != nameOf(f.kinds[i]) }))
	}
	if namesakes(f.kinds) == 1 {
		return nameOf(f.kinds[i])
	}
	return fmt.Sprintf("%s-%d", nameOf(f.kinds[i]), namesakes(f.kinds[:i+1]))
}

// rename gives a part of a test a name and a report of its own.
func (f *testFlags) rename(name string) {
	f.name = name
	if f.report != "" && !console.IsStream(f.report) {
		f.wholeReport = cmp.Or(f.wholeReport, f.report)
		extension := filepath.Ext(f.report)
		f.report = strings.TrimSuffix(f.report, extension) + "-" + name + extension
	}
}

// withoutLastMessage returns the test of a shorter life cycle. A deletion at its end would hide the harm to what it deletes.
func (f *testFlags) withoutLastMessage() *testFlags {
	shorter := *f
	last := f.next[len(f.next)-1]
	shorter.next, shorter.Exclude = f.next[:len(f.next)-1], append(slices.Clip(f.Exclude), last.Queue+last.Topic)
	shorter.probes, shorter.events, shorter.invariants = []string{string(scenario.ProbeState)}, nil, nil // they are about the whole
	shorter.rename(fmt.Sprintf("%s-up-to-%d", f.name, len(f.next)))
	shorter.about = fmt.Sprintf("the life cycle without message %d, which removes all of its work", len(f.next)+1)
	return &shorter
}
