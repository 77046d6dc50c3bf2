// Package database provides Redis and PostgreSQL for a run. The server is an existing server,
// a child process that exits with the run, or a simulated Redis inside mqlab.
package database

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/dbserver"
	"github.com/mqlab/mqlab/internal/process"
)

// startTimeout bounds the start of a server.
const startTimeout = 30 * time.Second

// pollEvery is the interval between readiness checks.
const pollEvery = 5 * time.Millisecond

// Database is a database opened for a run.
type Database struct {
	Address string // may hold a password
	Origin  string // the kind of server, for display
	// Close stops the server, or deletes the run's data from an existing server.
	Close func(context.Context) error
}

// Open connects to the named database at the given address, or starts a server if the address
// is empty. The run's keys and schemas must begin with prefix.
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

// Missing returns the reason why the named database cannot be started here, or "".
func Missing(name string) string {
	if name == "postgres" && dbserver.FindPostgres() == "" {
		return "PostgreSQL is not installed (apt-get install postgresql)"
	}
	return ""
}

// server is a database running as a child process.
type server struct {
	command *exec.Cmd
	ended   func() error
	gone    chan struct{}
	output  bytes.Buffer // complete when gone is closed
	err     error        // likewise
}

// serve starts a server and returns when it answers.
func serve(ctx context.Context, c *exec.Cmd, ready func(context.Context) error) (*server, error) {
	s := &server{command: c, gone: make(chan struct{})}
	c.Stdout, c.Stderr = &s.output, &s.output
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
			return nil, fmt.Errorf("the server exited during start-up: %w; its last lines: %s", s.err, brokers.LastWords(s.output.Bytes()))
		case <-ctx.Done():
			return nil, errors.Join(ctx.Err(), err, s.end(syscall.SIGKILL))
		case <-time.After(pollEvery):
		}
	}
}

// end signals the server and waits for its exit. The exit status is ignored, because the
// signal may cause a non-zero status.
func (s *server) end(sig syscall.Signal) error {
	err := s.command.Process.Signal(sig)
	<-s.gone
	if err != nil {
		return fmt.Errorf("the server exited before the end of the run: %w", s.err)
	}
	return nil
}

// freePort returns an unused port.
func freePort() (string, error) {
	ports, err := process.FreePorts(1)
	if err != nil {
		return "", err
	}
	return strconv.Itoa(ports[0]), nil
}
