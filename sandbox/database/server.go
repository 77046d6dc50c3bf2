// Package database runs a private PostgreSQL, MySQL, MongoDB or Redis instead of a program's own.
//
// A server listens only on a Unix socket in a private folder. Clients reach it through Server.Serve, which ends their
// TLS and accepts their login. It creates or copies each database when a client first names it.
package database

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/sandbox/folder"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// Config describes a server.
type Config struct {
	Kind     scenario.ProbeKind
	Address  string   // as programs know it: HOST:PORT or the path of a socket
	Original string   // the address on this machine at which a server to copy may answer; may be empty
	Declared bool     // by --server
	Settings []string // each NAME=VALUE
	Env      []string // further variables of the server and its tools
	Logins   *Logins
	Owner    Owner
}

// Owner is the sandbox or the group to which a server belongs.
type Owner interface {
	// Start starts a command that needs no network, and no folder but view.Dir. For dormant, see tracer.Options.
	Start(command string, view confine.View, env []string, dormant func(name, title string) bool) (*launch.Child, error)
	// Preparing is called before a slow step for which a client may be waiting. done gets a failure of the test, or nil.
	Preparing() (done func(error))
	// Filled gets a phrase about the content of the server or of a database.
	Filled(kind scenario.ProbeKind, content string)
	// LoggingIn gets the URL of a client's database before the client can use it.
	LoggingIn(address *url.URL)
}

// Account is a login of a client. Each part may be empty.
type Account struct {
	User, Password, Database string
	Realm                    string // the database that holds a user of MongoDB
}

// product is what differs between the kinds of servers.
type product interface {
	// describe returns the version of the original, and takes over its settings. The result is zero without an original.
	describe(ctx context.Context, a Account) (Version, error)
	// create makes the folder "data".
	create(ctx context.Context) error
	command() []string
	// ready returns nil once the server takes requests.
	ready(ctx context.Context) error
	// stop returns the signal that ends the server. With keep, its folder must then have all data.
	stop(ctx context.Context, keep bool) (syscall.Signal, error)
	// login returns mqlab's own way to a database.
	login(database string) *url.URL

	// measure logs in to an original, and returns the bytes in a database, or errAbsent.
	measure(ctx context.Context, from source) (int64, error)
	copy(ctx context.Context, from source) error
	// admit creates the user and the database of an account, unless they exist.
	admit(ctx context.Context, a Account) error
	// converse serves a client until either side hangs up.
	converse(ctx context.Context, c *Client) error

	// marks returns a text for each table that is sure to change with the table, or unmarked. Unless all is set, it may
	// leave out the tables that have not changed since the first such call after the server's start.
	marks(ctx context.Context, all bool) (map[table]string, error)
}

// Server is a private database server. It starts when it is first needed.
type Server struct {
	Config
	product product

	preparing sync.Mutex // held during each slow step
	content
	dir      string
	remove   func() error
	view     confine.View // of the server and its tools
	as       string       // the beginning of a command that drops root's privileges
	base     *Snapshot
	baseline map[table]string
	pairs    folder.Pairs // of the data and the latest snapshot

	sessions sessions
	process  atomic.Pointer[launch.Child] // nil while the server is not meant to run
	prepared sync.Map                     // each Account that needs nothing more
	copied   atomic.Bool
	used     atomic.Bool
	latest   atomic.Pointer[string] // the database of the latest account that has one
}

// content is what a snapshot needs besides the folder.
type content struct {
	installation Installation
	inherited    []string // the original's settings, each NAME=VALUE
	replicaSet   string
	others       []string // the original's databases, which a statement may name
	filled       []string // databases
	accounts     []Account
}

// New returns a server that has not started. The caller must call Close.
func New(c Config) *Server {
	s := &Server{Config: c}
	s.product = map[scenario.ProbeKind]product{
		scenario.ProbePostgres: postgres{s}, scenario.ProbeMySQL: &mysql{Server: s}, scenario.ProbeMongo: mongodb{s}, scenario.ProbeRedis: &redisServer{Server: s},
	}[c.Kind]
	return s
}

// Prepare starts the server, and makes sure of an account and its database.
func (s *Server) Prepare(ctx context.Context, a Account) (err error) {
	if _, done := s.prepared.Load(a); done {
		return nil
	}
	s.used.Store(true)
	done := s.Owner.Preparing()
	defer func() { done(err) }()
	s.preparing.Lock()
	defer s.preparing.Unlock()
	if err := s.prepare(connect.Through(ctx, nil), a); err != nil {
		return fmt.Errorf("stand in for the %s at %s: %w", s.Kind, s.Address, err)
	}
	return nil
}

func (s *Server) prepare(ctx context.Context, a Account) (err error) {
	if slices.Contains(s.accounts, a) {
		return nil
	}
	if s.process.Load() == nil {
		err = s.firstStart(ctx, a)
	}
	if err == nil && a.Database != "" {
		err = s.fill(ctx, a)
	}
	if err == nil {
		err = s.product.admit(ctx, a)
	}
	if err == nil {
		s.accounts = append(s.accounts, a)
		s.note(a)
	}
	return err
}

func (s *Server) note(a Account) {
	if s.prepared.Store(a, true); a.Database != "" {
		s.latest.Store(&a.Database)
	}
}

// enter prepares the account of a client.
func (s *Server) enter(ctx context.Context, c *Client, a Account) error {
	if _, prepared := s.prepared.Load(a); !prepared {
		done, err := s.Owner.Preparing(), s.Prepare(ctx, a) // lasts until a setback is counted
		if err == nil && c.hungUp() {
			err = c.setBack()
		}
		if done(nil); err != nil {
			return err
		}
	}
	if a.Database != "" {
		u := urlAt(s.Kind, s.Address)
		if u.Path = "/" + a.Database; a.User != "" && s.Kind != scenario.ProbeMongo { // MongoDB would ask for the password
			u.User = url.User(a.User)
		}
		s.Owner.LoggingIn(u)
	}
	return nil
}

// Serve talks to a client until either side hangs up. The caller closes the connection.
func (s *Server) Serve(ctx context.Context, c *Client) {
	_ = s.product.converse(ctx, c) // the owner has got a failure to prepare, and the client notices any other
}

// Login returns mqlab's own login for a database, or for the latest if the name is empty. It waits for a copy.
func (s *Server) Login(ctx context.Context, database string) (scenario.Probe, bool) {
	if latest := s.latest.Load(); database == "" && latest != nil && s.Kind != scenario.ProbeMySQL {
		database = *latest
	}
	s.preparing.Lock()
	running, a := s.process.Load() != nil, Account{}
	if len(s.accounts) > 0 {
		a = s.accounts[len(s.accounts)-1]
	}
	lacking := database != "" && s.Kind != scenario.ProbeRedis && !slices.Contains(s.filled, database)
	s.preparing.Unlock()
	if a.Database = database; running && lacking { // the request that names it is still held in the program
		running = s.Prepare(ctx, a) == nil
	}
	if !running {
		return scenario.Probe{}, false
	}
	return s.probe(database), true
}

func (s *Server) probe(database string) scenario.Probe {
	return scenario.Probe{Kind: s.Kind, Text: s.Address, Target: s.product.login(database).String(), Password: connect.NoPassword}
}

// Used reports whether the server has ever begun to start.
func (s *Server) Used() bool { return s.used.Load() }

// Copied reports whether the server has any of the user's data.
func (s *Server) Copied() bool { return s.copied.Load() }

// Close ends the server and removes its data.
func (s *Server) Close() error {
	s.preparing.Lock()
	defer s.preparing.Unlock()
	err := s.halt(context.Background(), false)
	if s.remove != nil {
		err = errors.Join(err, s.remove())
	}
	s.remove = nil
	return err
}
