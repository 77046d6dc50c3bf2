package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/scenario"
)

const (
	// patience bounds the start and the orderly end of a server.
	patience  = 2 * time.Minute
	pollEvery = 3 * time.Millisecond
	// admin is mqlab's own user.
	admin = "mqlab"
)

// The names of the sockets. PostgreSQL gets a port that no program uses, because its socket is named after the port.
const socketName, postgresSocketName = "mqlab-private.sock", ".s.PGSQL.1"

// IsPrivateSocket reports whether a path is the socket of a Server.
func IsPrivateSocket(path string) bool {
	return slices.Contains([]string{socketName, postgresSocketName}, filepath.Base(path))
}

func (s *Server) socket() string {
	if s.Kind == scenario.ProbePostgres {
		return filepath.Join(s.dir, postgresSocketName)
	}
	return filepath.Join(s.dir, socketName)
}

func (s *Server) data() string { return filepath.Join(s.dir, "data") }

func (s *Server) dial(ctx context.Context) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "unix", s.socket())
}

// environment has none of the user's variables, which could lead a tool to another server.
func (s *Server) environment() []string {
	return slices.Concat(s.installation.searchPaths(), []string{"HOME=" + s.dir, "TMPDIR=" + s.dir, "LC_ALL=C"}, s.Env)
}

// options returns the original's settings and then the user's, each as --NAME=VALUE.
func (s *Server) options() (options []string) {
	for _, setting := range slices.Concat(s.inherited, s.Settings) {
		options = append(options, "--"+setting)
	}
	return options
}

func (s *Server) makeFolder() (err error) {
	if s.remove != nil {
		return nil
	}
	if s.dir, s.remove, err = tempdir.New(); err == nil {
		s.dir, err = filepath.EvalSymlinks(s.dir)
	}
	s.view = confine.View{Root: s.installation.root, Dir: s.dir}
	switch {
	case err != nil:
	case s.view.Root != "":
		if s.view.Account, err = s.accountInImage(); err == nil {
			err = s.view.Account.Give(s.dir)
		}
	case s.Kind == scenario.ProbePostgres:
		s.as, err = launch.Unprivileged(s.dir)
	}
	if err != nil {
		return fmt.Errorf("create the server's folder: %w", err)
	}
	return nil
}

func (s *Server) firstStart(ctx context.Context, a Account) error {
	if err := s.awaitOriginal(ctx, a); err != nil {
		return err
	}
	original, err := s.product.describe(ctx, a)
	if err == nil {
		s.installation, err = s.choose(ctx, original)
	}
	if err == nil {
		err = s.makeFolder()
	}
	if err == nil {
		err = cmp.Or(tempdir.Remove(s.data()), s.product.create(ctx))
	}
	if err != nil {
		return err
	}
	return s.start(ctx)
}

// run runs a tool in the server's folder, as the server's user.
func (s *Server) run(ctx context.Context, command ...string) error {
	return s.shell(ctx, filepath.Base(command[0]), "exec "+s.as+launch.Quote(command...), s.environment())
}

func (s *Server) shell(ctx context.Context, tool, command string, env []string) error {
	c, err := launch.SpawnIn(s.view, command, env)
	if err == nil {
		defer c.Stop()
		select {
		case <-c.Done:
			err = c.Failure()
		case <-ctx.Done():
			c.Signal(syscall.SIGKILL)
			err = ctx.Err()
		}
	}
	if err != nil {
		return fmt.Errorf("run %s: %w", tool, err)
	}
	return nil
}

func (s *Server) start(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_, _ = os.Remove(s.socket()), os.Remove(s.socket()+".lock") // only a killed server has left them
	c, err := s.Owner.Start("exec "+s.as+launch.Quote(s.product.command()...), s.view, s.environment(), dormant[s.Kind])
	if err != nil {
		return fmt.Errorf("start %s: %w", s.installation.Program, err)
	}
	for err == nil {
		_, notYet := os.Stat(s.socket())
		if notYet == nil {
			notYet = s.product.ready(ctx)
		}
		if notYet == nil {
			s.process.Store(c)
			return nil
		}
		select {
		case <-c.Done:
			err = cmp.Or(c.Failure(), errors.New("it has ended"))
		case <-ctx.Done():
			err = fmt.Errorf("%w: %w", ctx.Err(), notYet)
		case <-time.After(pollEvery):
		}
	}
	c.Stop()
	return fmt.Errorf("start %s: %w", s.installation.Program, err)
}

// halt ends the server. Without keep, its data may be damaged.
func (s *Server) halt(ctx context.Context, keep bool) error {
	c := s.process.Swap(nil)
	if c == nil {
		return nil
	}
	defer c.Stop()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	signal, err := s.product.stop(ctx, keep)
	c.Signal(signal)
	select {
	case <-c.Done:
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("stop %s: %w", s.installation.Program, err)
	}
	return nil
}

// Check returns an error if the server has ended by itself.
func (s *Server) Check() error {
	if c := s.process.Load(); c != nil {
		select {
		case <-c.Done:
			if s.process.Load() == c {
				return errors.Join(fmt.Errorf("the private %s for %s has ended during the test", s.Kind, s.Address), c.Failure())
			}
		default:
		}
	}
	return nil
}

// usualStop is product.stop for a server that saves its data on SIGTERM.
func usualStop(keep bool) syscall.Signal {
	if keep {
		return syscall.SIGTERM
	}
	return syscall.SIGKILL
}
