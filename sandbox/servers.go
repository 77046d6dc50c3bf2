package sandbox

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/scenario"
)

// This part of the package runs the commands of --server and --setup in a sandbox.

// pollEvery is the pause between two attempts to connect to a starting server.
const pollEvery = 20 * time.Millisecond

// serverGroup is some running servers, or a set-up.
type serverGroup struct {
	Clock *tracer.Clock // of the sandbox
	Fence *launch.Fence // gets a lead for each server

	servers  []*server
	cleanups []func() // run in reverse order
	env      []string
}

// server is a running server.
type server struct {
	*launch.Child
	recipe
	port   int         // as programs know it
	listen int         // the true port
	bound  atomic.Bool // a traced process has bound the true port
	more   atomic.Bool // it has also bound another address
}

// Env returns the variables that the programs need for the short forms. The user has set none of them.
func (g *serverGroup) Env() []string { return slices.Clone(g.env) }

// Movable reports whether each server listens only on a port that mqlab has chosen, so that a copy can run beside it.
func (g *serverGroup) Movable() bool {
	return !slices.ContainsFunc(g.servers, func(s *server) bool {
		moved := s.listen != s.port && s.bound.Load()
		return !moved || s.more.Load()
	})
}

// environ returns the complete environment of a command.
func (g *serverGroup) environ(test *scenario.Test) []string {
	return (&exec.Cmd{Env: slices.Concat(os.Environ(), test.Env, g.env)}).Environ()
}

// Serve starts the servers of a test. patience bounds the whole. The caller must call Stop, also after an error.
func (g *serverGroup) Serve(ctx context.Context, test *scenario.Test, patience time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for _, text := range test.Servers {
		s, err := scenario.ParseServer(text)
		if err == nil {
			err = g.serve(ctx, s, test)
		}
		if err != nil {
			return fmt.Errorf("--server: %w", err)
		}
	}
	return nil
}

// serve starts a server and waits until its port accepts connections.
func (g *serverGroup) serve(ctx context.Context, wanted scenario.Server, test *scenario.Test) (err error) {
	s := &server{port: wanted.Port, listen: wanted.Port}
	if s.recipe, err = recipeFor(wanted, g.environ(test)); err != nil {
		return err
	}
	if strings.Contains(s.command, scenario.PortPlaceholder) {
		ports, err := process.FreePorts(1)
		if err != nil {
			return err
		}
		s.listen = ports[0]
	}
	if accepts(ctx, s.listen) || g.serves(s.port) {
		return inUse(s.port)
	}
	if err := g.launch(ctx, s, g.environ(test)); err != nil {
		return fmt.Errorf("start the server for port %d: %w", s.port, err)
	}
	g.servers, g.env = append(g.servers, s), append(g.env, unset(s.env, g.environ(test))...)
	g.lead(s)
	return nil
}

// serves reports whether programs know one of the servers by a port.
func (g *serverGroup) serves(port int) bool {
	return slices.ContainsFunc(g.servers, func(s *server) bool { return s.port == port })
}

func inUse(port int) error {
	return fmt.Errorf("port %d is in use, so the program would reach another server; stop that server, or choose another port", port)
}

// lead makes the ports that programs expect end at a server.
func (g *serverGroup) lead(s *server) {
	for _, port := range slices.Concat(s.otherPorts, []int{s.port}) {
		if port == s.port || !g.serves(port) {
			g.Fence.Lead(uint16(port), uint16(s.listen))
		}
	}
}

// launch runs a server on the clock.
func (g *serverGroup) launch(ctx context.Context, s *server, env []string) error {
	command := strings.ReplaceAll(s.command, scenario.PortPlaceholder, strconv.Itoa(s.listen))
	obstacle, err := g.launchTraced(ctx, s, command, env)
	if obstacle != nil {
		return fmt.Errorf("it would run outside the sandbox: %w", obstacle)
	}
	return err
}

// launchTraced returns an obstacle if the tracer cannot follow the server.
func (g *serverGroup) launchTraced(ctx context.Context, s *server, command string, env []string) (obstacle, err error) {
	t := tracer.Options{Command: []string{command}, Env: env, Clock: g.Clock, Bound: func(address string) {
		if strings.HasSuffix(address, ":"+strconv.Itoa(s.listen)) {
			s.bound.Store(true)
		} else {
			s.more.Store(true)
		}
		g.Fence.Serve(address)
	}}
	done := g.Fence.Guide(context.WithoutCancel(ctx), &t)
	if s.Child, obstacle = launch.SpawnTraced(t.Command[0], t, done); obstacle != nil {
		return obstacle, nil
	}
	if err = s.await(ctx); err == nil {
		g.awaitRest(ctx) // a server may open its port only to see that it is free, and close it again
		err = s.await(ctx)
	}
	if obstacle = s.Helper.Refused(); obstacle != nil {
		s.Stop()
		return obstacle, nil
	}
	g.cleanups = append(g.cleanups, s.Stop)
	if err == nil && !s.bound.Load() {
		return errors.New("a process that its command did not start, such as a container, has opened the port"), nil
	}
	return nil, err
}

// awaitRest gives the processes on the clock up to a second to fall asleep.
func (g *serverGroup) awaitRest(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	for !g.Clock.Idle() {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pollEvery):
		}
	}
}

func (s *server) await(ctx context.Context) (err error) {
	for ended := s.Done; err == nil && !accepts(ctx, s.listen); {
		select {
		case <-ended: // a command that succeeds may have left a daemon
			ended, err = nil, s.Failure()
		case <-ctx.Done():
			if err = ctx.Err(); errors.Is(err, context.DeadlineExceeded) {
				err = fmt.Errorf("the port has not opened; check the port, or raise --timeout: %w", err)
			}
		case <-time.After(pollEvery):
		}
	}
	return err
}

func accepts(ctx context.Context, port int) bool {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort("localhost", strconv.Itoa(port)))
	if err == nil {
		conn.Close() //nolint:errcheck // nothing was written
	}
	return err == nil
}

// Check returns an error if a server has gone away. The program is then not to blame for its failures.
func (g *serverGroup) Check(ctx context.Context) error {
	for _, s := range g.servers {
		if !accepts(ctx, s.listen) && ctx.Err() == nil {
			return errors.Join(goneAway(s.port), s.ending())
		}
	}
	return nil
}

func goneAway(port int) error {
	return fmt.Errorf("--server: the server for port %d has gone away during the test", port)
}

// ending quotes a server whose port has closed. It may still be shutting down, or may have ended without an error.
func (s *server) ending() error {
	const lines = 5
	select {
	case <-s.Done:
		if err := s.Failure(); err != nil {
			return err
		}
	default:
	}
	if last := s.Lines(lines); last != "" {
		return fmt.Errorf("its last lines:\n%s", last)
	}
	return nil
}

// Stop ends all processes, the latest server first.
func (g *serverGroup) Stop() {
	for _, cleanup := range slices.Backward(g.cleanups) {
		cleanup()
	}
	g.servers, g.cleanups = nil, nil
}
