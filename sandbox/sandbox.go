// Package sandbox is a private copy of a program's world: its databases, its files and its mocks, on a clock of their
// own and behind a closed fence. A test changes nothing outside it, except what --reach names.
//
// A Sandbox shares no state with another, so several can run side by side, and each can start from any snapshot.
//
// # Blind spots
//
//   - System V IPC, POSIX message queues, raw packets and root's changes to the kernel are not confined.
//   - An overlay shows the changes that the user makes during the test, and cannot rename an older folder. A SQLite database
//     that another process is writing may be copied in a broken state.
//   - Each listener gets SO_REUSEADDR, so a program that cannot have its port again right after a crash passes.
//   - Clients of MySQL, MongoDB and Redis have all rights. A MySQL time zone with a name becomes its present offset.
//   - A copied Redis key with more than a minute to live gets a year, because nothing refreshes it. A time in a copied row
//     stays, and may pass while time skips.
package sandbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/internal/dotenv"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/database"
	"github.com/mqlab/mqlab/sandbox/files"
	"github.com/mqlab/mqlab/sandbox/network"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/sandbox/project"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// Config describes a sandbox.
type Config struct {
	Test     *scenario.Test
	Seed     string
	Login    string // USER:PASSWORD
	Patience time.Duration
	// Brokers may be nil. The caller then passes a broker to Connect, and snapshots leave it out.
	Brokers *Brokers
	// Caches shorten the starts of the programs, and may be nil. The caller closes them.
	Caches *Caches
	// MovesPorts gives a program free ports instead of those that it asks for, because it also runs in other sandboxes.
	MovesPorts bool
	// Note gets each line for the user once, from any goroutine. It may be nil.
	Note func(line string)
}

// Sandbox is a running private world. Save, Restore, Changes and Close must not overlap.
type Sandbox struct {
	Config
	// Fence confines each launcher and each helper command that has it.
	Fence *launch.Fence

	ctx     context.Context // ends with a failure or with Close
	fail    context.CancelCauseFunc
	clock   atomic.Pointer[tracer.Clock]
	files   *files.Files
	network *network.Network
	book    mock.Book
	broker  broker
	notes   notes
	limits  limits // when the sandbox was opened

	commands  []*command
	starting  atomic.Pointer[command]
	setup     serverGroup
	filled    bool // the set-up has connected to one of the commands
	launchers []*launch.Launcher
	env       []string
	onLogin   atomic.Pointer[func(*url.URL)]
	base      *Snapshot
	mark      *Snapshot // see Mark
	immovable error     // why an earlier clock could not be moved
}

// failure is a reason for which the sandbox cannot go on.
type failure struct{ error }

// Open creates a sandbox and starts the servers of its test. Call SetUp next. The caller must call Close.
func Open(ctx context.Context, c Config) (*Sandbox, error) {
	return open(ctx, c, func(s *Sandbox) (err error) {
		if s.files, err = files.Open(ctx); err != nil {
			return err
		}
		s.Say("files", describeFiles(s.files.NoOverlay))
		if names := s.files.ReadOnly; names != nil {
			s.Say("files", "read-only, because a copy may have only 1 GB: "+strings.Join(names, ", "))
		}
		if err := cmp.Or(s.network.Logins.Check(s.ctx), s.renewBroker(ctx, nil)); err != nil {
			return err
		}
		if err := s.startCommands(ctx, s.commands); err != nil {
			return err
		}
		return s.prepareDatabases()
	})
}

func open(ctx context.Context, c Config, fill func(*Sandbox) error) (*Sandbox, error) {
	if err := launch.Traceable(); err != nil {
		return nil, fmt.Errorf("mqlab has not started the program, because it cannot trace and confine it here: %w. "+
			"Allow ptrace (kernel.yama.ptrace_scope 0 or 1; in a container, --cap-add SYS_PTRACE), "+
			"or test in a Linux container with --compose SERVICE or --image IMAGE", err)
	}
	s := &Sandbox{Config: c, Fence: &launch.Fence{Closed: true}, notes: notes{print: c.Note}, limits: limitsOf(ownGroup())}
	s.ctx, s.fail = context.WithCancelCause(connect.Through(ctx, nil))
	s.clock.Store(new(tracer.Clock))
	err := s.openNetwork()
	if err == nil {
		err = s.Connect(ctx, wire.NoProtocol(), &url.URL{})
	}
	if err == nil {
		err = fill(s)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("sandbox: %w", err), s.Close())
	}
	return s, nil
}

func (s *Sandbox) openNetwork() (err error) {
	c := network.Config{
		Logins: s.logins(), Registry: s.Test.RegistryCopy(), Clock: s.Clock, Note: s.notes.add, Refused: s.notes.refuse,
		Fail: func(err error) { s.fail(failure{err}) },
		Login: func(address *url.URL) {
			if f := s.onLogin.Load(); f != nil {
				(*f)(address)
			}
		},
	}
	if in := project.InsideOf(s.ctx); in != nil {
		c.Reached = s.Test.Neighbours
		c.Refused = func(address, advice string) {
			if host, _, err := net.SplitHostPort(address); err == nil && !in.Knows(s.ctx, host) {
				advice = "add --mock " + address + ", or a service that the tested one depends on"
			}
			s.notes.refuse(address, advice)
		}
	}
	for _, text := range s.Test.Servers {
		if server, _ := scenario.ParseServer(text); database.UsualPort(scenario.ProbeKind(server.Name)) != 0 { // a command reports the error
			c.Declared = append(c.Declared, server)
		} else {
			s.commands = append(s.commands, &command{text: text})
		}
	}
	for _, address := range s.Test.Reach {
		s.Fence.Allow(address)
	}
	s.network, err = network.New(s.ctx, c)
	s.Fence.Sandbox, s.Fence.Listening = inside{s.network, s}, s.notes.correctRefusal
	return err
}

func (s *Sandbox) logins() *database.Logins {
	l := &database.Logins{Variables: slices.Concat(dotenv.Read(), os.Environ(), s.Test.Env), Login: s.Login}
	for _, text := range s.Test.Copies {
		if u, ok := database.ParseURL(text); ok {
			l.Copies = append(l.Copies, u)
		} else if text != s.Test.RegistryCopy() {
			s.fail(failure{errors.New("--copy needs the URL of a database, such as postgres://app@localhost/shop; " +
				"percent-encode any #, / or % in its login")})
		}
	}
	for _, text := range slices.Concat(s.Test.Probes(), s.Test.Invariants, []string{s.Seed}) {
		if p, err := scenario.ParseProbe(text); err == nil { // the engine reports a wrong probe
			l.Probes = append(l.Probes, p)
		}
	}
	return l
}

// prepareDatabases starts the servers of the probes and the seed, whose clients would not wait for a copy.
func (s *Sandbox) prepareDatabases() error {
	for _, p := range s.network.Logins.Probes {
		u, ok := database.ParseURL(p.Target)
		if !ok || s.Fence.Way(u.Server()) == "" {
			continue
		}
		a := u.Account()
		if u.Kind == scenario.ProbeRedis {
			a.Database = "0"
		}
		server := s.network.Server(u.Server())
		if server == nil {
			continue
		}
		if s.canRunProgram() && server.CouldAskProgram(s.ctx, a) {
			s.firstLogin(s.ctx) // that login makes the copy
		}
		if err := server.Prepare(s.ctx, a); err != nil {
			return err
		}
	}
	return nil
}

// Clock returns the clock of the servers, which the programs must share. Restore replaces it.
func (s *Sandbox) Clock() *tracer.Clock { return s.clock.Load() }

// Immovable returns why a clock of the sandbox could not be moved, or nil.
func (s *Sandbox) Immovable() error { return cmp.Or(s.immovable, s.Clock().Err()) }

// Env returns the variables that the programs need for the servers. The user has set none of them.
func (s *Sandbox) Env() (env []string) {
	for _, c := range s.commands {
		env = append(env, c.group.Env()...)
	}
	for _, server := range s.network.Declared {
		if server.Name == string(scenario.ProbePostgres) && !s.isSet("PGHOST") {
			env = append(env, "PGHOST=127.0.0.1")
		}
	}
	return env
}

func (s *Sandbox) isSet(name string) bool {
	return slices.ContainsFunc(slices.Concat(os.Environ(), s.Test.Env), func(variable string) bool { return strings.HasPrefix(variable, name+"=") })
}

// Context returns a context in which probes, seeds and the readers of stores see the sandbox, and which ends if the
// sandbox fails. Get a new one after Restore.
func (s *Sandbox) Context(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(probe.SeedingWith(probe.Through(ctx, s.Fence, s.Clock(), s.Env()), s.setupEnv()))
	stop := context.AfterFunc(s.ctx, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// Check returns why the sandbox cannot go on, or nil. The program is then not to blame for its failures.
func (s *Sandbox) Check(ctx context.Context) error {
	if err := s.checkResources(); err != nil {
		s.fail(failure{err}) // a restore may free the space again
	}
	failed, _ := errors.AsType[failure](context.Cause(s.ctx))
	err := cmp.Or(failed.error, s.network.Check())
	for _, c := range s.commands {
		err = cmp.Or(err, c.group.Check(ctx))
	}
	if err != nil {
		return fmt.Errorf("sandbox: %w", err)
	}
	return nil
}

// Holds reports whether the target of a send lies inside the sandbox. copied is set if it has the user's data.
func (s *Sandbox) Holds(target string) (inside, copied bool) {
	if server := s.network.Server(target); server != nil {
		return true, server.Copied()
	}
	mayBeReached := s.Test.Reaches() && !strings.HasPrefix(target, mock.Prefix) && !s.Fence.Serves(target)
	return !mayBeReached, false
}

// Lists reports whether Changes covers what is sent to a target. The program's own ports keep nothing.
func (s *Sandbox) Lists(target string) bool {
	inside, _ := s.Holds(target)
	return s.network.Serves(target) || inside && !s.Fence.Serves(target)
}

// Close ends all servers and removes all data. The programs must have ended.
func (s *Sandbox) Close() (err error) {
	s.setup.Stop()
	stopCommands(s.commands)
	s.closeLaunchers(len(s.launchers))
	if s.fail(nil); s.network != nil {
		err = s.network.Close()
	}
	if s.files != nil {
		err = errors.Join(err, s.files.Close())
	}
	if s.mark != nil {
		err = errors.Join(err, s.mark.Close())
	}
	return errors.Join(err, s.ReleaseBroker())
}

// closeLaunchers closes the oldest proxies of the helper commands, which must have ended.
func (s *Sandbox) closeLaunchers(count int) {
	for _, l := range s.launchers[:count] {
		l.Close()
	}
	s.launchers = s.launchers[count:]
}
