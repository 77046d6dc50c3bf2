package sandbox

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
)

// command is a server of --server that is no database.
type command struct {
	text       string
	group      serverGroup
	keepsFiles atomic.Bool // it has written a file that may hold its data
}

func (s *Sandbox) startCommands(ctx context.Context, commands []*command) error {
	defer s.starting.Store(nil)
	for _, c := range commands {
		c.group.Fence, c.group.Clock = s.Fence, s.Clock()
		s.starting.Store(c)
		if err := c.group.Serve(ctx, &scenario.Test{Servers: []string{c.text}, Env: slices.Concat(s.Test.Env, s.Env())}, s.Patience); err != nil {
			return err
		}
	}
	return nil
}

func stopCommands(commands []*command) {
	for _, c := range slices.Backward(commands) {
		c.group.Stop()
	}
}

// HasFixedPorts reports whether a server listens on an address that its copy in another sandbox would need too.
func (s *Sandbox) HasFixedPorts() bool {
	return slices.ContainsFunc(s.commands, func(c *command) bool { return !c.group.Movable() })
}

// Connect leads the set-up, the seeds and the other helper commands to a broker, which must be private.
func (s *Sandbox) Connect(ctx context.Context, p wire.Protocol, broker *url.URL) error {
	l, err := launch.Open(ctx, p, broker, wire.Unwatched{}, nil)
	if err != nil {
		return fmt.Errorf("open the proxy for the helper commands: %w", err)
	}
	s.launchers, s.Fence.Broker, l.Fence = append(s.launchers, l), l, s.Fence
	return l.Mock(s.Test.Mocks)
}

// databaseURL is the variable from which most tools for migrations take their database.
const databaseURL = "DATABASE_URL"

var usesDatabaseURL = lazy.Regexp(`\$(` + databaseURL + `\b|\{` + databaseURL + `\})`)

// SetUp runs the test's set-up.
func (s *Sandbox) SetUp(ctx context.Context) error {
	ctx, cancel := s.Context(ctx)
	defer cancel()
	wantsURL := usesDatabaseURL().MatchString(s.Test.Setup + " " + s.Seed)
	if lacksURL := wantsURL && !s.isSet(databaseURL); lacksURL && s.env == nil && s.canRunProgram() {
		if address := s.firstLogin(ctx); address != "" {
			s.env = []string{databaseURL + "=" + address}
			s.Say("setup", "gets "+s.env[0]+", to which the program connects")
		}
	}
	s.setup.Fence, s.setup.Clock = s.Fence, s.Clock()
	visits := s.Fence.Visits()
	err := s.setup.SetUp(ctx, &scenario.Test{Setup: s.Test.Setup, Env: s.setupEnv()}, s.Patience)
	s.filled = s.Fence.Visits() > visits
	s.notes.mu.Lock()
	s.notes.refused = nil
	s.notes.mu.Unlock()
	return cmp.Or(s.Check(ctx), err)
}

// setupEnv returns the additional variables of the set-up and the seeds.
func (s *Sandbox) setupEnv() []string { return slices.Concat(s.Test.Env, s.Env(), s.env) }

func (s *Sandbox) canRunProgram() bool { return len(s.Test.Command) > 0 }

// firstLogin runs the program until it logs in to a database, and returns the URL of that database, or "".
func (s *Sandbox) firstLogin(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, s.Patience)
	defer cancel()
	found, ended := make(chan string, 1), make(chan struct{})
	defer close(ended)
	s.onLogin.Store(new(func(address *url.URL) {
		if address.Scheme == string(scenario.ProbeRedis) {
			return
		}
		select {
		case found <- address.String():
		default:
		}
		cancel()
		<-ended // the program must not get to its tables before the set-up
	}))
	defer s.onLogin.Store(nil)
	program := tracer.Options{Command: s.Test.Command, Env: slices.Concat(s.Test.Env, s.Env()), Clock: s.Clock()}
	_ = s.Fence.Escort(program, func(t tracer.Options) (_, _ error) { // the test reports a program that cannot start
		defer s.Fence.Guide(ctx, &t)()
		h, err := launch.StartHelper(t, io.Discard, nil)
		if err != nil {
			return nil, err
		}
		defer h.Close()
		var watching sync.WaitGroup
		defer watching.Wait()
		defer cancel()
		watching.Go(func() {
			s.awaitSleep(ctx)
			cancel()
		})
		if err := h.Wait(ctx); ctx.Err() == nil {
			return nil, err
		}
		return nil, nil
	})
	select {
	case address := <-found:
		return address
	default:
		return ""
	}
}

// awaitSleep returns when the program has slept for five seconds in all. A program that connects only for its first
// message would otherwise use up the whole patience. A slow start is busy, or waits for a server that is being prepared.
func (s *Sandbox) awaitSleep(ctx context.Context) {
	const enough, every = 5 * time.Second, 100 * time.Millisecond
	for slept := time.Duration(0); slept < enough; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(every):
		}
		if s.Clock().Idle() && !s.network.Busy() {
			slept += every
		}
	}
}
