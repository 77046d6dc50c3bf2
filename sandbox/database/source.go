package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

var (
	errAbsent     = errors.New("the server has no such database")
	errNoOriginal = errors.New("there is nothing to copy")
	errNoPassword = errors.New("mqlab lacks the password")
	errTooLarge   = errors.New("too large for a copy")
)

// knockTimeout is the time after which an address on this machine counts as silent.
const knockTimeout = 2 * time.Second

// source is one of the user's databases. mqlab only reads it.
type source struct {
	URL      // without a password
	password string
	database string
	size     int64
}

func sourceAt(u URL, database string) source {
	at, a, options := *u.URL, u.Account(), u.Query()
	if options.Del("password"); a.User != "" {
		at.User = url.User(a.User)
	} else {
		at.User = nil
	}
	if u.Kind == scenario.ProbeMongo && a.User != "" {
		options.Set("authSource", cmp.Or(options.Get("authSource"), a.Database, "admin"))
	}
	at.Path, at.RawPath, at.RawQuery = "/"+database, "", options.Encode()
	return source{URL: URL{&at, u.Kind}, password: a.Password, database: database}
}

func (s source) probe() scenario.Probe {
	return scenario.Probe{Kind: s.Kind, Target: s.String(), Password: s.password}
}

// secret returns the password for a tool.
func (s source) secret() string {
	if s.password == connect.NoPassword {
		return ""
	}
	return cmp.Or(s.password, os.Getenv(s.Kind.PasswordVariable()))
}

// answers reports whether a server on this machine listens where the program expects it.
func (s *Server) answers(ctx context.Context) bool {
	if s.Original == "" {
		return false
	}
	conn, err := (&net.Dialer{Timeout: knockTimeout}).DialContext(ctx, networkOf(s.Original), s.Original)
	if err == nil {
		_ = conn.Close() // nothing was written
	}
	return err == nil
}

// chooseCopy returns the URL of --copy for a database, whose name may not be known yet. The same name counts most, and
// then the same server. A URL without a name stands in for any server that does not answer.
func chooseCopy(copies []URL, c Config, database string, answers bool) (best URL, found bool) {
	var highest int
	for _, u := range copies {
		named, score := u.Account().Database, 0
		if c.Kind == scenario.ProbeRedis { // a copy has all its databases
			named = ""
		}
		if named == database && named != "" {
			score += 4
		}
		if u.Server() == c.Address || u.Server() == c.Original {
			score += 2
		}
		if open := named == "" || database == ""; open && !answers {
			score++
		}
		if u.Kind == c.Kind && score > highest {
			best, highest = u, score
		}
	}
	return best, highest > 0
}

// originalServer returns the server to copy without logging in, for a product whose clients log in late.
func (s *Server) originalServer(ctx context.Context) (URL, bool) {
	answers := s.answers(ctx)
	if u, found := chooseCopy(s.Logins.Copies, s.Config, "", answers); found {
		return u, true
	}
	return URL{urlAt(s.Kind, s.Original), s.Kind}, answers
}

// sourceOf logs in to the original of an account's database. With errAbsent, the result still names the server.
func (s *Server) sourceOf(ctx context.Context, a Account) (from source, err error) {
	answers := s.answers(ctx)
	if u, found := chooseCopy(s.Logins.Copies, s.Config, a.Database, answers); found {
		s.Logins.used.Store(u, true)
		if from, err = s.namedSource(ctx, u, a); err != nil {
			return from, err
		}
		return from, checkName(u, a.Database)
	}
	if !answers {
		return from, errNoOriginal
	}
	l := connect.Credentials{Kind: s.Kind, User: a.User, Password: s.Logins.passwordOf(s.Kind, a), Database: a.Database}
	ways, err := connect.Variables(s.Logins.Variables).Find(ctx, s.Original, l, s.Logins.Probes)
	for _, way := range ways {
		for _, password := range way.Passwords {
			from = s.localSource(way, a, password)
			if from, err = s.weigh(ctx, from); admits(err) {
				return from, err
			}
		}
	}
	for _, l := range s.projectLogins(ctx, a.User) {
		way := urlAt(s.Kind, s.Original)
		if l.User != "" {
			way.User = url.User(l.User)
		}
		other := s.localSource(connect.Database{Address: way.String()}, Account{User: l.User, Database: a.Database, Realm: "admin"}, l.Password)
		if other, err := s.weigh(ctx, other); admits(err) {
			return other, err
		}
	}
	example := sourceAt(URL{urlAt(s.Kind, s.Original), s.Kind}, a.Database)
	if a.User != "" {
		example.User = url.User(a.User)
	}
	if refusesLogin(err) {
		return from, fmt.Errorf("a server answers there, and %w to copy it; add --login %s:PASSWORD, or start empty with --server %s: %w",
			errNoPassword, s.userOf(a), s.Kind, err)
	}
	return from, fmt.Errorf("a server answers there, and mqlab cannot log in to copy it; add --copy '%s' with a login that works, "+
		"or start empty with --server %s: %w", example, s.Kind, err)
}

// admits takes the error of a measurement, and reports whether its login has worked.
func admits(err error) bool {
	return err == nil || errors.Is(err, errAbsent) || errors.Is(err, errTooLarge)
}

// refusesLogin takes the error of a measurement, which begins with a login.
func refusesLogin(err error) bool { return err != nil && connect.Refused(connect.Error{Err: err}) }

// userOf returns the user of an account as --login needs it.
func (s *Server) userOf(a Account) string {
	if s.Kind == scenario.ProbeRedis {
		return cmp.Or(a.User, "default")
	}
	return cmp.Or(a.User, "USER")
}

// namedSource logs in to a URL of --copy. A URL without a password may use that of a client who is the same user.
func (s *Server) namedSource(ctx context.Context, u URL, client Account) (source, error) {
	from, named := sourceAt(u, client.Database), u.Account()
	if named.Password != "" {
		return s.weigh(ctx, from)
	}
	if client.User != named.User {
		client = named
	}
	from.password = s.Logins.passwordOf(s.Kind, client)
	from, err := s.weigh(ctx, from)
	if refusesLogin(err) {
		err = fmt.Errorf("%w for --copy; add --login %s:PASSWORD: %w", errNoPassword, s.userOf(named), err)
	}
	return from, err
}

// checkName keeps a real database from being copied for a user who has named another, such as an anonymized one.
func checkName(u URL, used string) error {
	named, onlyForLogins := u.Account().Database, []string{"", "postgres", "admin"}
	switch {
	case named == used, u.Kind == scenario.ProbeRedis, slices.Contains(onlyForLogins, named), slices.Contains(onlyForLogins, used):
		return nil
	}
	return fmt.Errorf("--copy names the database %s, but the program uses %s; point the program at %[1]s, or add a --copy for %[2]s", named, used)
}

// localSource keeps only the login of a way, so that no list of hosts and no replica set leads to another machine.
func (s *Server) localSource(way connect.Database, a Account, password string) source {
	at := urlAt(s.Kind, s.Original)
	options := at.Query()
	if u, err := url.Parse(way.Address); err == nil {
		at.Scheme, at.User = strings.TrimSuffix(u.Scheme, "+srv"), u.User
		for name, values := range u.Query() {
			if !slices.Contains([]string{"host", "port", "socket", "replicaSet"}, name) {
				options[name] = values
			}
		}
	}
	if s.Kind == scenario.ProbeMongo {
		options.Set("directConnection", "true")
	}
	if s.Kind == scenario.ProbeMongo && a.Realm != "" && at.User.Username() == a.User {
		options.Set("authSource", a.Realm)
	}
	at.Path, at.RawQuery = "/"+a.Database, options.Encode()
	return source{URL: URL{at, s.Kind}, password: password, database: a.Database}
}

// weigh adds the size to a source, and refuses one that is too large.
func (s *Server) weigh(ctx context.Context, from source) (_ source, err error) {
	limit := cmp.Or(s.Logins.Largest, 1<<30)
	if from.size, err = s.product.measure(ctx, from); err == nil && from.size > limit {
		err = fmt.Errorf("%s is %w: it has %s, and the limit is %s; point the program at a smaller database, or start empty with --server %s",
			from.name(), errTooLarge, sizeOf(from.size), sizeOf(limit), s.Kind)
	}
	return from, err
}

func (s source) name() string {
	if s.Kind == scenario.ProbeRedis {
		return s.Server()
	}
	return s.database + " at " + s.Server()
}

func sizeOf(bytes int64) string {
	if bytes < 1<<20 {
		return fmt.Sprintf("%d kB", (bytes+1023)>>10)
	}
	return fmt.Sprintf("%d MB", bytes>>20)
}

// fill copies the database of an account once, if it has an original.
func (s *Server) fill(ctx context.Context, a Account) error {
	if slices.Contains(s.filled, a.Database) {
		return nil
	}
	switch from, err := s.sourceOf(ctx, a); {
	case errors.Is(err, errNoOriginal):
		s.Owner.Filled(s.Kind, "empty; "+s.whyEmpty())
	case errors.Is(err, errAbsent):
		s.Owner.Filled(s.Kind, "empty; there is no "+from.name())
	case err != nil:
		return err
	default:
		return s.copyOnce(ctx, from)
	}
	s.filled = append(s.filled, a.Database)
	return nil
}

func (s *Server) copyOnce(ctx context.Context, from source) error {
	s.filled = append(s.filled, from.database) // two databases may refer to each other
	s.Owner.Filled(s.Kind, fmt.Sprintf("a copy of %s (%s)", from.name(), sizeOf(from.size)))
	s.copied.Store(true)
	if err := s.product.copy(ctx, from); err != nil {
		return fmt.Errorf("copy %s into version %s: %w", from.name(), s.installation.Version, err)
	}
	return nil
}

func (s *Server) whyEmpty() string {
	switch {
	case s.Declared:
		return "--server names it"
	case s.Original == "":
		return s.Address + " is not on this machine, and no --copy names its data"
	}
	return "nothing answers at " + s.Original
}

// dump writes the output of a tool for an original to a private file. The caller should remove the file.
func (s *Server) dump(ctx context.Context, from source, command []string) (file string, err error) {
	file = filepath.Join(s.dir, fmt.Sprintf("dump-%d.sql", len(s.filled)))
	env := append(s.environment(), "HOME="+os.Getenv("HOME"), "PGPASSFILE="+os.Getenv("PGPASSFILE")) // for the user's saved logins
	if password := from.secret(); password != "" {
		env = append(env, "PGPASSWORD="+password, "MYSQL_PWD="+password)
	}
	if err = s.shell(ctx, filepath.Base(command[0]), "exec "+launch.Quote(command...)+" >"+launch.Quote(file), env); err != nil {
		err = fmt.Errorf("%w; --copy can name a user who may read everything", err)
	}
	return file, err
}

// load passes a file to a tool for the private server.
func (s *Server) load(ctx context.Context, file string, command ...string) error {
	return s.shell(ctx, filepath.Base(command[0]), "exec "+launch.Quote(command...)+" >/dev/null <"+launch.Quote(file), s.environment())
}
