// Package database brings up what consumers write to beside their SQLite file, for one
// run: on a server that somebody else runs, as a process that ends with the run, or
// inside mqlab.
package database

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/process"
)

// startTimeout bounds the start of a server.
const startTimeout = 30 * time.Second

// pollEvery is the pause between two questions whether a server is ready.
const pollEvery = 5 * time.Millisecond

// Database is one that a run uses.
type Database struct {
	Address string // may hold a password
	Origin  string // where it comes from
	// Close ends the server, or removes what the run has left on somebody else's.
	Close func(context.Context) error
}

// Open brings up a database by its name: the one at an address, else one of the run's
// own. Whatever the run makes on it has a name that begins with prefix.
func Open(ctx context.Context, name, at, prefix string) (Database, error) {
	open := map[string]func(context.Context, string, string) (Database, error){"redis": openRedis, "postgres": openPostgres}[name]
	if open == nil {
		return Database{}, fmt.Errorf("no database is named %q", name)
	}
	d, err := open(ctx, at, prefix)
	if err != nil {
		return Database{}, fmt.Errorf("bring up %s: %w", name, err)
	}
	return d, nil
}

// Missing says why there is no database of that name to be had without an address, or
// nothing.
func Missing(name string) string {
	if name == "postgres" && programsOf() == "" {
		return "PostgreSQL is not installed (apt-get install postgresql)"
	}
	return ""
}

// server is a process of ours.
type server struct {
	command *exec.Cmd
	ended   func() error
	gone    chan struct{}
	said    bytes.Buffer // complete when gone is closed
	err     error        // likewise
}

// serve starts a server and returns when it answers.
func serve(ctx context.Context, c *exec.Cmd, ready func(context.Context) error) (*server, error) {
	s := &server{command: c, gone: make(chan struct{})}
	c.Stdout, c.Stderr = &s.said, &s.said
	var err error
	if s.ended, err = process.Start(c); err != nil {
		return nil, err
	}
	go func() { // ends with the process
		s.err = s.ended()
		close(s.gone)
	}()
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for {
		if err = ready(ctx); err == nil {
			return s, nil
		}
		select {
		case <-s.gone:
			return nil, fmt.Errorf("it ended while it started: %w; its last lines: %s", s.err, brokers.LastWords(s.said.Bytes()))
		case <-ctx.Done():
			return nil, errors.Join(ctx.Err(), err, s.end(syscall.SIGKILL))
		case <-time.After(pollEvery):
		}
	}
}

// end ends the process. One that is told to by a signal may say so with its exit.
func (s *server) end(sig syscall.Signal) error {
	err := s.command.Process.Signal(sig)
	<-s.gone
	if err != nil {
		return fmt.Errorf("it had ended before its run: %w", s.err)
	}
	return nil
}

// freePort is one of this machine's own that nobody listens on.
func freePort(ctx context.Context) (string, error) {
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", fmt.Errorf("find a port: %w", err)
	}
	_, port, err := net.SplitHostPort(l.Addr().String())
	return port, errors.Join(err, l.Close())
}
