package consumertest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
)

// defaultPatience bounds the wait for a start or for the next finished message. It outlasts a
// lock that expires after a minute.
const defaultPatience = 70 * time.Second

// session is the state of a running test. One goroutine drives the test. The proxy and the
// tracer call in from other goroutines, and use only the fields below mu.
type session struct {
	*Test
	scenario  *labs.Scenario
	dest      brokers.Destination
	launcher  *launch.Launcher
	inspector brokers.Inspector
	post      *post
	began     time.Time

	trials     []*trial // the baseline run comes first
	habits     habits
	seen       sighting
	patience   time.Duration
	blocked    string   // why no further fault can be tried
	planned    int      // the expected number of faults
	skipped    int      // crash points beyond the limit of the search
	notes      []string // the hints that were printed
	confirming bool
	waited     time.Duration // for late work, in the last look
	instances  []*instance
	lastEnd    string // the last line and exit status of the latest instance that ended by itself

	mu           sync.Mutex
	program      *instance // written by the driving goroutine only, like current
	current      *trial
	messages     map[string]*message // by number
	inHand       map[*wire.Delivery]context.Context
	subscription wire.Subscription
	subscribed   bool            // since the last fault or planned start
	moved        time.Time       // when something last happened to a message
	advanced     time.Time       // when a message was last sent, or settled for the first time
	refused      error           // why the proxy cannot follow the program
	missing      bool            // the program expects its queue to exist
	elsewhere    string          // another queue that the program reads
	reads        map[string]bool // all queues and topics that the program has subscribed to
	transacts    bool            // the program publishes and acknowledges in one transaction
	publisher    bool            // the program has prepared to publish
	greetings    map[string]bool // the messages that the program publishes when it starts
	padded       int             // the width of a number that may touch other digits; else 0
	others       int             // deliveries of messages that the test has not sent
}

func newSession(t *Test) *session {
	sc := &t.Lab.Scenario
	if !sc.Test.InContainer() {
		t.command = sc.Test.Command
	}
	s := &session{Test: t, scenario: sc, dest: sc.DestinationOf(""), began: time.Now(), patience: cmp.Or(sc.Timeout.Std(), defaultPatience),
		post: &post{Test: t}, messages: map[string]*message{}, inHand: map[*wire.Delivery]context.Context{}}
	s.habits.events, s.greetings = events{}, map[string]bool{}
	s.habits.topic, s.habits.offsets, s.reads = s.dest.Topic != "", t.Protocol.Offsets != nil, map[string]bool{}
	if touchesDigit.MatchString(sc.Templates()) {
		s.padded = len(strconv.FormatInt(labs.FreshNumber(), 10))
	}
	s.begin(labs.Injection{Name: "baseline run"})
	return s
}

// open connects to the broker and opens the proxy.
func (s *session) open(ctx context.Context) (err error) {
	if err := launch.CheckCommand(s.command); err != nil {
		return obstacle{err}
	}
	if err := s.createOutputs(ctx); err != nil {
		return err
	}
	if s.habits.topic {
		if err := s.prepareTopic(ctx); err != nil {
			return err
		}
	}
	if s.habits.queues, err = s.survey(ctx); err != nil {
		return err
	}
	if s.habits.queues[s.dest.Name()].Consumers > 0 {
		return obstacle{fmt.Errorf("another consumer reads %s and would take the test's messages; stop that consumer or use another broker", s.dest.Name())}
	}
	s.mu.Lock() // a connection can arrive at once
	defer s.mu.Unlock()
	test := s.scenario.Test
	if s.launcher, err = launch.OpenFor(ctx, s.command, s.Protocol, s.Broker.Origin().Address.URL(), s, test.Env); err != nil {
		return obstacle{err}
	}
	s.post.ownsPort = s.launcher.Port() == s.Protocol.Port
	return nil
}

// takeTurn waits until no other test with this state folder uses the queue or topic of a shared
// broker. Two programs would take each other's messages.
func (t *Test) takeTurn(ctx context.Context) (turn *os.File, err error) {
	if !t.Broker.Origin().Adopted {
		return nil, nil
	}
	dir, name := filepath.Join(t.State, "turns", t.Lab.Product), t.Lab.Scenario.Destination.Name()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	if turn, err = os.Create(filepath.Join(dir, Kebab(name))); err != nil {
		return nil, err
	}
	for tell := sync.OnceFunc(func() { t.Say("waiting for another test of %s to end", name) }); ; tell() {
		if err := syscall.Flock(int(turn.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); !errors.Is(err, syscall.EWOULDBLOCK) {
			return turn, err
		}
		if err := pause(ctx); err != nil {
			return nil, errors.Join(err, turn.Close())
		}
	}
}

// createOutputs creates the further queues or topics that the program expects.
func (s *session) createOutputs(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, brokerTimeout)
	defer cancel()
	for _, name := range s.scenario.Test.Create {
		d := brokers.Destination{Queue: name}
		if s.habits.topic {
			d = brokers.Destination{Topic: name}
		}
		err := s.Driver.Check(d)
		if err == nil {
			err = s.Driver.Prepare(ctx, s.Broker.Origin().Address, d)
		}
		if err != nil {
			return obstacle{fmt.Errorf("create %q: %w", name, err)}
		}
	}
	return nil
}

// brokerTimeout bounds one request to the broker.
const brokerTimeout = 30 * time.Second

func (s *session) survey(ctx context.Context) (all map[string]brokers.Queue, err error) {
	ctx, cancel := context.WithTimeout(ctx, brokerTimeout)
	defer cancel()
	if s.inspector == nil {
		s.inspector, err = s.Driver.OpenInspector(ctx, s.Broker.Origin().Address)
	}
	if surveyor, ok := s.inspector.(brokers.Surveyor); ok {
		all, err = surveyor.Survey(ctx, s.dest)
	} else if err == nil {
		all, err = s.surveyTopic(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("ask the broker about %s: %w", s.dest.Name(), err)
	}
	return all, nil
}

// disconnect closes mqlab's own connections to the broker. They are reopened on demand.
func (s *session) disconnect(ctx context.Context) {
	if s.inspector != nil {
		s.inspector.Close() //nolint:errcheck // the broker may be gone
		s.inspector = nil
	}
	s.post.close(ctx)
}

// close ends the program and all connections.
func (s *session) close(ctx context.Context) {
	s.disarm()
	for _, i := range s.instances {
		s.terminate(ctx, i)
	}
	if s.launcher != nil {
		s.launcher.Close()
		if !died(s.Broker) {
			s.leaveGroup(context.WithoutCancel(ctx)) //nolint:errcheck // the members' sessions expire anyway
		}
	}
	s.disconnect(ctx)
}

// locked calls f with the lock held.
func (s *session) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}
