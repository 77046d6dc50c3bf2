// Package servers runs the servers that a tested program needs, such as its Redis.
package servers

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/labs"
)

const (
	// pollEvery is the pause between two attempts to connect to a starting server.
	pollEvery = 20 * time.Millisecond
	// grace is the time that a server has to end after SIGTERM.
	grace = 5 * time.Second
)

// Group is the running servers of a test. The zero value is ready to use.
type Group struct{ running []*child }

// child is a command line with all its descendants.
type child struct {
	cmd    *exec.Cmd
	mark   string // a variable that finds the descendants
	done   chan struct{}
	err    error       // valid after done is closed
	output launch.Tail // as above
	port   int         // 0 for the set-up
	leash  *os.File    // the command ends when this pipe closes
}

// leashed runs its argument, and kills its process group when the file 3 ends. A killed mqlab thus
// leaves no server behind.
const leashed = `(read -r _ <&3; kill -KILL 0) >/dev/null 2>&1 & exec sh -c "$1" 3<&-`

func (g *Group) spawn(command string, env []string, port int) (*child, error) {
	collar, leash, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer collar.Close() //nolint:errcheck // the command has its own copy
	c := &child{mark: "MQLAB_SERVER=" + rand.Text(), done: make(chan struct{}), port: port, leash: leash}
	c.cmd = exec.Command("sh", "-c", leashed, "sh", command) //nolint:noctx // Stop ends the command in order
	c.cmd.ExtraFiles = []*os.File{collar}
	c.cmd.Env = append(append(os.Environ(), env...), c.mark)
	c.cmd.Stdout, c.cmd.Stderr, c.cmd.WaitDelay = &c.output, &c.output, time.Second
	c.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	wait, err := process.Start(c.cmd)
	if err != nil {
		return nil, errors.Join(err, leash.Close())
	}
	g.running = append(g.running, c)
	go func() { // ends with the command; Stop waits for that
		c.err = wait()
		close(c.done)
	}()
	return c, nil
}

// failure requires that the command has ended.
func (c *child) failure() error {
	if c.cmd.ProcessState.Success() {
		return nil
	}
	if last := c.output.Lines(1); last != "" {
		return fmt.Errorf("%w: %s", c.err, last)
	}
	return c.err
}

// Start starts the servers of a test, and runs its set-up. patience bounds the whole. The caller must
// call Stop, also after an error.
func (g *Group) Start(ctx context.Context, test *labs.Test, patience time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for _, text := range test.Servers {
		s, err := labs.ParseServer(text)
		if err == nil {
			err = g.serve(ctx, s, test.Env)
		}
		if err != nil {
			return fmt.Errorf("--server: %w", err)
		}
	}
	if test.Setup == "" {
		return nil
	}
	if err := g.run(ctx, test.Setup, test.Env); err != nil {
		return fmt.Errorf("--setup: %w", err)
	}
	return nil
}

// serve starts a server and waits until its port accepts connections. env holds additional variables.
func (g *Group) serve(ctx context.Context, s labs.Server, env []string) error {
	if accepts(ctx, s.Port) {
		return fmt.Errorf("port %d is in use, so the program would reach another server; "+
			"stop that server, or choose another port", s.Port)
	}
	c, err := g.spawn(s.Command, env, s.Port)
	if err == nil {
		err = c.await(ctx)
	}
	if err != nil {
		return fmt.Errorf("start the server for port %d: %w", s.Port, err)
	}
	return nil
}

func (c *child) await(ctx context.Context) (err error) {
	for ended := c.done; err == nil && !accepts(ctx, c.port); {
		select {
		case <-ended: // a command that succeeds may have left a daemon
			ended, err = nil, c.failure()
		case <-ctx.Done():
			err = fmt.Errorf("the port has not opened; check the port, or raise --timeout: %w", ctx.Err())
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

// run runs a command to its end. Processes that the command leaves behind run until Stop.
func (g *Group) run(ctx context.Context, command string, env []string) error {
	c, err := g.spawn(command, env, 0)
	if err != nil {
		return err
	}
	select {
	case <-c.done:
		return c.failure()
	case <-ctx.Done():
		return fmt.Errorf("the command has not ended; raise --timeout: %w", ctx.Err())
	}
}

// Check returns an error if a server has gone away. The program is then not to blame for its failures.
func (g *Group) Check(ctx context.Context) error {
	for _, c := range g.running {
		if c.port == 0 || accepts(ctx, c.port) || ctx.Err() != nil {
			continue
		}
		gone := fmt.Errorf("--server: the server for port %d has gone away during the test", c.port)
		select {
		case <-c.done:
			return errors.Join(gone, c.failure())
		default:
			return gone
		}
	}
	return nil
}

// Stop ends all processes, the latest server first.
func (g *Group) Stop() {
	for i := len(g.running) - 1; i >= 0; i-- {
		c := g.running[i]
		select {
		case <-c.done: // the group's ID may belong to another process by now
		default:
			c.terminate()
		}
		c.leash.Close() //nolint:errcheck // nothing was written
		process.EndMarked(c.mark)
		<-c.done
	}
	g.running = nil
}

func (c *child) terminate() {
	_ = syscall.Kill(-c.cmd.Process.Pid, syscall.SIGTERM) // fails if the server has just ended
	select {
	case <-c.done:
	case <-time.After(grace):
		_ = syscall.Kill(-c.cmd.Process.Pid, syscall.SIGKILL)
	}
}
