package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/dotenv"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// readTimeout limits the reading of a single database.
const readTimeout = 30 * time.Second

// reader reads a database of one product. An error means that no table could be read.
type reader interface {
	read(ctx context.Context, c *changes, thorough bool) (result, error)
	close()
}

type result struct {
	tables     []Table
	unread     []Unread
	neighbours []string // further databases of the server that must be read
}

func (r *result) fail(name string, err error) {
	r.unread = append(r.unread, Unread{Name: name, Err: err})
}

// database is a store that the program has changed.
type database struct {
	place
	name    string
	changes *changes
	login   connect.Credentials
	reader  reader         // nil until the login has worked
	probe   scenario.Probe // with which the login has worked
	probed  []string       // the databases that probes read on the server
	failure error          // of the latest login
}

// isAt also knows the name of a database that only the variables have shown.
func (d *database) isAt(at place) bool { return at == place{d.target, d.login.Database} }

func (d *database) read(ctx context.Context, c Config, thorough bool) (r result) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	final := connect.Refused(d.failure) || errors.Is(d.failure, errors.ErrUnsupported) || errors.Is(d.failure, connect.ErrAmbiguous)
	slow := errors.Is(d.failure, context.DeadlineExceeded)
	if d.reader == nil && !final && (thorough || !slow) {
		d.failure = d.logIn(ctx, c)
	}
	err := d.failure
	if err == nil {
		if r, err = d.reader.read(ctx, d.changes, thorough); err != nil && d.probe.Kind != "" {
			r, err = d.reader.read(ctx, d.changes, thorough) // the client replaces a broken connection
		}
	}
	r.unread = d.changes.concerned(r.unread)
	if err != nil {
		r = result{}
		r.fail(d.name, err)
	}
	if d.database == "" && d.probe.Kind != "" { // the requests do not tell which of the probed databases they change
		r.neighbours = slices.Concat(r.neighbours, d.probed)
	}
	for i := range r.tables {
		r.tables[i].Kind, r.tables[i].Store = cmp.Or(d.probe.Kind, scenario.ProbeSQLite), d.target
	}
	for i := range r.unread {
		r.unread[i].Store = d.target
	}
	return r
}

func (d *database) logIn(ctx context.Context, c Config) error {
	if p, private := connect.RouteOf(ctx).Private(d.target, d.login.Database); private {
		r, err := open(ctx, p)
		if err == nil {
			d.reader, d.probe, d.login.Database = r, p, databaseOf(p)
		}
		return err
	}
	own := d.login
	own.Password = cmp.Or(own.Password, connect.LoginOf(ctx).PasswordOf(own.Kind, own.User))
	ways, err := connect.Variables(append(dotenv.Read(), c.Env...)).Find(ctx, d.target, own, c.Probes)
	if err != nil {
		return err
	}
	err = fmt.Errorf("no probe or variable names a database at this address: %w", errors.ErrUnsupported)
	tried := map[scenario.Probe]bool{}
	for _, at := range ways {
		d.name = at.Name
		for _, password := range at.Passwords {
			p := scenario.Probe{Kind: at.Kind, Text: at.Address, Target: at.Address, Password: password}
			if tried[p] {
				continue
			}
			tried[p] = true
			if d.reader, err = open(ctx, p); err == nil {
				d.probe, d.login.Database, d.probed = p, databaseOf(p), connect.Probed(ctx, c.Probes, d.target)
				return nil
			} else if !connect.Refused(err) {
				break
			}
		}
	}
	if connect.Refused(err) {
		return fmt.Errorf("log in: %w; pass --login USER:PASSWORD, or put this server's URL with its password into any variable", err)
	}
	return fmt.Errorf("log in: %w", err)
}

func databaseOf(p scenario.Probe) string {
	u, err := url.Parse(p.Target)
	if err != nil {
		return ""
	}
	return strings.TrimPrefix(u.Path, "/")
}

func open(ctx context.Context, p scenario.Probe) (reader, error) {
	switch p.Kind {
	case scenario.ProbePostgres:
		return openSQL(ctx, p, connect.Postgres, postgresDialect)
	case scenario.ProbeMySQL:
		return openSQL(ctx, p, connect.MySQL, mysqlDialect)
	case scenario.ProbeRedis:
		return openRedis(ctx, p)
	}
	return openMongo(ctx, p)
}
