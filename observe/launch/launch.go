// Package launch starts a user's program behind a proxy and keeps the program away from every
// other broker.
//
// # Blind spots
//
//   - A broker behind a Unix socket, or behind TLS on an unusual port, is not recognized.
//   - Without tracing, the program can reach any broker that a file or an argument names.
package launch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/observe/wire"
)

// portTimeout bounds the wait for the usual port, which another test may be about to release.
const portTimeout = 5 * time.Second

// turnTimeout bounds the wait of a command for the commands on other connections. A broker that has
// stopped reading one connection must not silence the others.
const turnTimeout = time.Second

// Process is a running program with all its descendants. See tracer.Process for the methods.
type Process interface {
	PID() int
	Kill()
	Fail(thread int)
	Signal(s syscall.Signal, all bool)
	Done() <-chan struct{}
	MainDone() <-chan struct{}
	Exit() (code int, signal syscall.Signal)
	Refused() error
	Idle() (idle, alone bool)
	Handles(s syscall.Signal) bool
	Forked(since time.Time) bool
	Queried() time.Time
	Mapped() []string
}

// Spoiler is a Process that can spoil the request which a held thread is about to send. The methods
// do not block, and return false if the connection is not relayed; see Options.Relay.
type Spoiler interface {
	// LoseAnswer lets the request arrive, drops the answer when that has come, and breaks the connection.
	LoseAnswer(thread int) bool
	// Unavailable answers a plain HTTP request with a 503. The server does not get the request.
	Unavailable(thread int) bool
}

// Disturber is a Process whose relayed servers can misbehave. The methods do not block.
type Disturber interface {
	// Substitute replaces the request that a held thread is about to send; see relay.Relay.Substitute.
	Substitute(thread int, s operation.Substitute) bool
	// Ignored reports whether the program still holds a connection on which no answer will come.
	Ignored() bool
	// Disconnect breaks all connections to a server, and returns their number.
	Disconnect(server string) int
}

// Launcher starts programs behind one proxy.
type Launcher struct {
	*wire.Proxy
	*router
	Environment wire.Environment
	// Tamper applies to the programs that start from now on; see relay.Relay.
	Tamper func(request []byte) (loseAnswer bool)
	// Lead applies to those programs too, and may be nil. It gets the port of each connection to this machine. If the tested
	// program has asked for that port, it returns the port of the instance that is to get the connection. It must not block.
	Lead     func(asked uint16) (port uint16, ours bool)
	Untraced error // why programs are not traced; nil if they are
	// Clock is the clock of all programs, or nil for real time. Set Clock before Start.
	Clock *tracer.Clock
	// Fence applies to all programs, and may be nil. Set Fence before Start.
	Fence *Fence
	// Keys tells the mocks where an idempotency key is. Set Keys before Start.
	Keys moment.Keys
	// Missed gets the requests for which a mock has no answer. It may be nil.
	Missed func(mock.Miss)

	variables []string // the argument of Open
	trust     trust
	bound     ports
	mocked    []*mocked
	book      mock.Book
	dir       string
	output    sync.WaitGroup
}

var checkTracer = sync.OnceValue(tracer.Check)

// Open opens the proxy. env holds additional variables for the programs.
func Open(ctx context.Context, p wire.Protocol, broker *url.URL, w wire.Watcher, env []string) (_ *Launcher, err error) {
	l := &Launcher{Untraced: checkTracer(), variables: env}
	if l.dir, err = syscall.Getwd(); err != nil { // without symbolic links, like the tracer's paths
		return nil, fmt.Errorf("find the working directory: %w", err)
	}
	port := p.Port
	if l.Untraced == nil {
		port = 0
	}
	l.router = newRouter(p, func() []int { return l.Ports() })
	l.router.answers, l.router.undecided = l.answers, l.undecided
	l.trust.router, p.Certifier = l.router, &l.trust
	if l.Proxy, err = wire.ListenAt(ctx, port, p, broker, w); err != nil {
		return nil, err
	}
	environment := p.Environment
	if l.Untraced == nil {
		environment = p.TracedEnvironment
	}
	if l.Environment, err = environment(l.Port(), env); err != nil {
		l.Close()
		return nil, err
	}
	return l, nil
}

// OpenFor is Open, but refuses a command that could reach another broker than the proxy.
func OpenFor(ctx context.Context, command []string, p wire.Protocol, broker *url.URL, w wire.Watcher, env []string) (*Launcher, error) {
	for until := time.Now().Add(portTimeout); ; {
		l, err := Open(ctx, p, broker, w, env)
		if err != nil || l.Contains(slices.Concat(command, env)) {
			return l, err
		}
		l.Close()
		if time.Now().After(until) {
			return nil, fmt.Errorf("port %d is in use and no variable gives the program the proxy's address, so the program could reach another broker; add --env NAME='${broker.url}'", p.Port)
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(portTimeout / 100):
		}
	}
}

// Contains reports whether a program with these arguments and variables will find the proxy.
func (l *Launcher) Contains(words []string) bool {
	told := mentions(words, "${broker.url}", "${broker.port}")
	return l.Untraced == nil || l.Port() == l.protocol.Port || l.Environment.Told || told || l.protocol.Absent()
}

// Close ends the proxy and waits for the output of the programs, which must have ended.
func (l *Launcher) Close() {
	l.Proxy.Close()
	l.trust.close()
	l.Flush()
}

// Flush waits for the output of the programs, which must have ended.
func (l *Launcher) Flush() { l.output.Wait() }

// Options describe one start of a program.
type Options struct {
	Command []string
	Env     []string // in addition to the launcher's environment
	Output  io.Writer
	// Change is called before each lasting change, after the proxy has handled everything that
	// the program sent before. Without tracing Change and Wrote are never called.
	Change func(m moment.Moment, data []byte)
	Wrote  func() // see tracer.Options
	// Received is called like Change, but for the data that a server has sent; see tracer.Options.
	Received func(m moment.Moment, data []byte)
	// Answered, Reading and Locking are those of tracer.Options. They do not wait for the proxy.
	Answered func(m moment.Moment, data []byte)
	Reading  func(path string)
	Locking  func(database string, l tracer.Lock)
	// Watcher replaces the launcher's watcher for the connections of this program. Without
	// tracing mqlab cannot tell whose connection arrives, and Watcher is never called.
	Watcher wire.Watcher
	// Relay lists the servers whose connections lead through mqlab, as moments name them.
	Relay []string
	// Away reports whether a server is to refuse a new connection. It may be nil.
	Away func(server string) bool
	// Listen is called as in tracer.Options. Without tracing Listen is never called.
	Listen func(asked, port uint16)
	// Stacks learns the source lines of each write, which can change the program's behaviour. It may be nil.
	Stacks *Stacks
	// Fork requires a sandbox, and cannot be combined with Stacks.
	Fork Fork
	// Adjust has the last word on the options of a traced program. It may be nil.
	Adjust func(*tracer.Options)
}

// Start starts a program. When the main process ends, all other processes are killed, as in
// a container. The end of ctx kills the program, too.
func (l *Launcher) Start(ctx context.Context, o Options) (Process, error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("start the command: %w", err)
	}
	i := l.newInstance(ctx, o)
	p, err := l.start(ctx, o, w, i)
	w.Close() //nolint:errcheck // the program has its own copy
	if err != nil {
		r.Close() //nolint:errcheck // nothing was read
		i.close()
		return nil, fmt.Errorf("start the command: %w", err)
	}
	l.output.Go(func() {
		defer r.Close()      //nolint:errcheck // only read
		io.Copy(o.Output, r) //nolint:errcheck // the output changes no verdict
	})
	l.output.Go(func() {
		select {
		case <-p.MainDone():
		case <-ctx.Done():
		}
		p.Kill()
		<-p.Done()
		i.close()
		// A daemon may have been given the pipe.
		r.SetReadDeadline(time.Now().Add(time.Second)) //nolint:errcheck // fails if the pipe is closed already
	})
	return p, nil
}

func (l *Launcher) start(ctx context.Context, o Options, output *os.File, i *instance) (Process, error) {
	command, env, err := l.invocation(o)
	if err != nil {
		return nil, err
	}
	t := tracer.Options{Command: command, Env: env, Output: output, Route: l.route, Greet: l.greet, Wrote: o.Wrote, Clock: l.Clock}
	if l.Untraced != nil {
		return l.startUntraced(t)
	}
	t.Silent = i.silent
	t.Bind = func(port uint16) uint16 {
		return l.bind(i, port, func() bool { return l.Fence.site().yields(ctx, port) })
	}
	if t.Listen = o.Listen; o.Watcher != nil {
		t.Route = func(to tracer.Destination) tracer.Route { return through(ctx, i.entrance, l.route(to)) }
	}
	if len(o.Relay) > 0 || l.Tamper != nil {
		t.Relay = i.relay.Open
	}
	if o.Change != nil {
		t.Turn = func() { l.awaitTurn(ctx) }
		t.Change = func(c tracer.Change) {
			i.sending.Store(c.Thread, c)
			defer i.sending.Delete(c.Thread)
			l.tell(ctx, o.Change, c)
		}
	}
	if o.Received != nil {
		t.Received = func(c tracer.Change) { l.tell(ctx, o.Received, c) }
	}
	if o.Answered != nil {
		t.Answered = func(c tracer.Change) { o.Answered(l.momentOf(c), c.Data) }
	}
	if o.Reading != nil {
		t.Reading = func(path string) { o.Reading(l.relative(path)) }
	}
	if o.Locking != nil {
		t.Locking = func(database string, lock tracer.Lock) { o.Locking(l.relative(database), lock) }
	}
	l.Fence.site().enclose(l, &t, i)
	l.Fence.leadToInstance(&t, l.Lead)
	l.readStacks(ctx, &t, i, o.Stacks)
	if err := l.serveMocks(ctx, &t, i, o); err != nil {
		return nil, err
	}
	if o.Adjust != nil {
		o.Adjust(&t)
	}
	p, err := o.Fork.start(ctx, t)
	if err != nil {
		return nil, err
	}
	i.process.Store(p)
	return traced{p, i}, nil
}

// tell passes a change on when the proxy has handled everything that the program sent before.
func (l *Launcher) tell(ctx context.Context, to func(moment.Moment, []byte), c tracer.Change) {
	if l.Drained(ctx) == nil {
		to(l.momentOf(c), c.Data)
	}
}

func (l *Launcher) momentOf(c tracer.Change) moment.Moment {
	return moment.Moment{
		Verb: c.Verb, Target: l.relative(c.Target), Text: c.Text, Provisional: c.Provisional, Thread: c.Thread,
		Worker: c.Worker, Connection: c.Connection, Datagram: c.Datagram, From: l.relative(c.From), Alarmed: c.Alarmed,
	}
}

func (l *Launcher) relative(path string) string {
	return strings.TrimPrefix(path, cmp.Or(l.Fence.View().Dir, l.dir)+string(filepath.Separator))
}

// awaitTurn keeps the order of commands across connections, such as a publish and the ack after it.
func (l *Launcher) awaitTurn(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, turnTimeout)
	defer cancel()
	l.Drained(ctx) //nolint:errcheck // the command goes on anyway
}

// through leads a connection for the proxy to a program's own entrance.
func through(ctx context.Context, entrance *wire.Entrance, r tracer.Route) tracer.Route {
	if !r.To.IsValid() {
		return r
	}
	port, err := entrance.Port(ctx, int(r.To.Port()))
	if err != nil { // the proxy's shared port still contains the program
		return r
	}
	return tracer.Route{To: netip.AddrPortFrom(r.To.Addr(), uint16(port))}
}

// Shell runs a command line to its end. A command that fails because it looks for the broker
// on an unusual port is run again.
func (l *Launcher) Shell(ctx context.Context, command string, output io.Writer) error {
	_, err := l.ShellWith(ctx, command, Options{Output: output})
	return err
}

// ShellWith is Shell with further options. It returns the process that has succeeded.
func (l *Launcher) ShellWith(ctx context.Context, command string, o Options) (Process, error) {
	o.Command = []string{"sh", "-c", command}
	for {
		learned := l.Learned()
		p, err := l.Start(ctx, o)
		if err != nil {
			return nil, err
		}
		l.Flush()
		if code, signal := p.Exit(); code == 0 && signal == 0 {
			return p, nil
		}
		sameRoutes := l.Learned() == learned && (l.protocol.Absent() || !l.Guess())
		if ctx.Err() != nil || sameRoutes {
			return nil, cmp.Or(ctx.Err(), p.Refused(), errors.New(Ending(p)))
		}
	}
}

// Ending describes how the main process has ended, in the words of os/exec.
func Ending(p Process) string {
	code, signal := p.Exit()
	if signal != 0 {
		return "signal: " + signal.String()
	}
	return fmt.Sprintf("exit status %d", code)
}
