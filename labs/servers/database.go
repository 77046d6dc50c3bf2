package servers

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/internal/dotenv"
	"github.com/mqlab/mqlab/internal/freeport"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/child"
	"github.com/mqlab/mqlab/labs/internal/sandbox/database"
)

// serveDatabase runs MySQL or MongoDB. Neither accepts every login by itself, so their clients pass through mqlab.
func (g *Group) serveDatabase(ctx context.Context, wanted labs.Server, test *labs.Test) error {
	ln, err := g.listenFor(ctx, wanted.Port)
	if err != nil {
		return err
	}
	logins := &database.Logins{Variables: slices.Concat(dotenv.Read(), g.environ(test)), Login: g.Login}
	for _, text := range test.Probes() {
		if p, err := labs.ParseProbe(text); err == nil { // the engine reports a wrong probe
			logins.Probes = append(logins.Probes, p)
		}
	}
	d := &privateDatabase{clock: g.Clock}
	d.server = database.New(database.Config{
		Kind: labs.ProbeKind(wanted.Name), Address: fmt.Sprint("localhost:", wanted.Port), Declared: true,
		Settings: strings.Fields(wanted.Settings), Logins: logins, Owner: d,
	})
	open, stop := context.WithCancel(context.WithoutCancel(ctx))
	var accepting sync.WaitGroup
	accepting.Go(func() { database.Accept(open, ln, func(c *database.Client) { d.server.Serve(open, c) }) })
	g.databases, g.cleanups = append(g.databases, d), append(g.cleanups, func() {
		stop()
		accepting.Wait()
		_ = d.server.Close() // the data is disposable
	})
	if g.Fence != nil {
		g.Fence.Lead(uint16(wanted.Port), uint16(ln.Addr().(*net.TCPAddr).Port))
	}
	return d.server.Prepare(ctx, database.Account{})
}

// listenFor takes the port that programs expect, unless their connections can be led to another.
func (g *Group) listenFor(ctx context.Context, port int) (net.Listener, error) {
	if g.Fence != nil && launch.Traceable() == nil {
		return freeport.Listen(ctx)
	}
	if accepts(ctx, port) {
		return nil, inUse(port)
	}
	return new(net.ListenConfig).Listen(ctx, "tcp", fmt.Sprint("127.0.0.1:", port))
}

// privateDatabase is the database.Owner of a server outside a sandbox.
type privateDatabase struct {
	server  *database.Server
	clock   *tracer.Clock
	failure atomic.Pointer[error]
}

func (d *privateDatabase) Start(command, _ string, env []string, _ func(name, title string) bool) (*child.Child, error) {
	if d.clock == nil || launch.Traceable() != nil {
		return child.Spawn(command, env)
	}
	return child.SpawnTraced(command, tracer.Options{Env: env, Clock: d.clock}, func() {})
}

func (d *privateDatabase) Preparing() func(error) {
	return func(err error) {
		if err != nil {
			d.failure.CompareAndSwap(nil, &err)
		}
	}
}

func (*privateDatabase) Filled(labs.ProbeKind, string) {}
func (*privateDatabase) LoggingIn(*url.URL)            {}

func (d *privateDatabase) check() error {
	if failure := d.failure.Load(); failure != nil {
		return *failure
	}
	return d.server.Check()
}
