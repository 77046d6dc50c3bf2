package servers

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/internal/confine"
	"github.com/mqlab/mqlab/internal/dotenv"
	"github.com/mqlab/mqlab/internal/freeport"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/child"
	"github.com/mqlab/mqlab/labs/internal/sandbox/database"
)

// serveDatabase runs a database as the sandbox does. Its clients pass through mqlab, which accepts every login.
func (g *Group) serveDatabase(ctx context.Context, wanted labs.Server, test *labs.Test) (err error) {
	kind, env := labs.ProbeKind(wanted.Name), g.environ(test)
	if lacking := notInstalled[kind]; lacking != nil && database.Installed(ctx, kind) == nil {
		return lacking
	}
	var secure handshake
	if kind == labs.ProbePostgres {
		if secure, err = postgresTLS(strings.Fields(wanted.Settings)); err != nil {
			return err
		}
	}
	ln, err := g.listenFor(ctx, wanted.Port)
	if err != nil {
		return err
	}
	d, accounts := &privateDatabase{port: wanted.Port, clock: g.Clock}, []database.Account{{}}
	c := database.Config{
		Kind: kind, Address: fmt.Sprint("localhost:", wanted.Port), Declared: true,
		Settings: strings.Fields(wanted.Settings), Logins: g.logins(test), Owner: d,
	}
	if kind == labs.ProbeRedis { // in a cluster, it tells its clients where to connect
		c.Settings = slices.Insert(c.Settings, 0, fmt.Sprint("cluster-announce-port=", wanted.Port))
	}
	if kind == labs.ProbePostgres {
		g.env, accounts = append(g.env, unset([]string{"PGHOST=127.0.0.1"}, env)...), postgresAccounts(test, env)
		if zone := valueOf(env, "TZ"); zone != "" {
			c.Env = []string{"TZ=" + zone}
		}
	}
	d.server = database.New(c)
	open, stop := context.WithCancel(context.WithoutCancel(ctx))
	var accepting sync.WaitGroup
	serve := func(c *database.Client) {
		c.Secure = secure
		d.server.Serve(open, c)
	}
	accepting.Go(func() { database.Accept(open, ln, serve) })
	g.databases, g.cleanups = append(g.databases, d), append(g.cleanups, func() {
		stop()
		accepting.Wait()
		_ = d.server.Close() // the data is disposable
	})
	if g.Fence != nil {
		g.Fence.Lead(uint16(wanted.Port), uint16(ln.Addr().(*net.TCPAddr).Port))
	}
	for _, a := range accounts {
		if err := d.server.Prepare(ctx, a); err != nil {
			return err
		}
	}
	return nil
}

// notInstalled has advice that also suits macOS, where a test in place can run too.
var notInstalled = map[labs.ProbeKind]error{
	labs.ProbePostgres: missing("PostgreSQL", "apt install postgresql, or brew install postgresql"),
	labs.ProbeRedis:    missing("redis-server", "apt install redis-server, or brew install redis"),
}

func (g *Group) logins(test *labs.Test) *database.Logins {
	logins := &database.Logins{Variables: slices.Concat(dotenv.Read(), g.environ(test)), Login: g.Login}
	for _, text := range test.Probes() {
		if p, err := labs.ParseProbe(text); err == nil { // the engine reports a wrong probe
			logins.Probes = append(logins.Probes, p)
		}
	}
	return logins
}

// listenFor takes the port that programs expect, unless their connections can be led to another.
func (g *Group) listenFor(ctx context.Context, port int) (net.Listener, error) {
	if g.serves(port) {
		return nil, inUse(port)
	}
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
	port    int // as programs know it
	clock   *tracer.Clock
	failure atomic.Pointer[error]
}

func (d *privateDatabase) Start(command string, view confine.View, env []string, _ func(name, title string) bool) (*child.Child, error) {
	command = "cd " + child.Quote(view.Dir) + " && " + command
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
		return fmt.Errorf("--server: %w", *failure)
	}
	if err := d.server.Check(); err != nil {
		return errors.Join(goneAway(d.port), err)
	}
	return nil
}
