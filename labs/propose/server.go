package propose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
)

// store is a database that a probe can read.
type store struct {
	kind      labs.ProbeKind
	address   string   // without a password
	name      string   // for people
	passwords []string // that the program may use
	password  string   // that works; empty if the probe needs none, or finds the password by itself
}

// logIn runs a query, and finds the password if the server refuses the first attempt.
func (at *store) logIn(ctx context.Context, query string) (rows []string, err error) {
	const mostAttempts = 3 // a server may lock an account
	for _, at.password = range slices.Concat([]string{""}, at.passwords[:min(len(at.passwords), mostAttempts)]) {
		rows, err = read(ctx, at.address+": "+query, at.password)
		if err == nil || !strings.HasSuffix(err.Error(), at.kind.PasswordVariable()) {
			break
		}
	}
	return rows, cmp.Or(errors.Unwrap(err), err)
}

// login is the part of a database's address that the program's requests show.
type login struct {
	kind                     labs.ProbeKind
	user, password, database string
}

// server searches a server to which the program has sent some leads.
func (s *search) server(ctx context.Context, target string, leads []Lead) {
	var l login
	for _, lead := range leads {
		found := loginOf(lead.Data)
		if l.kind = cmp.Or(l.kind, found.kind); found.kind == l.kind {
			l.user, l.database = cmp.Or(found.user, l.user), cmp.Or(found.database, l.database)
			l.password = cmp.Or(found.password, l.password)
		}
	}
	switch at := s.storeAt(ctx, target, l); at.kind {
	case labs.ProbePostgres, labs.ProbeMySQL:
		s.tables(ctx, at)
	case labs.ProbeRedis:
		s.keys(ctx, at, leads)
	case labs.ProbeMongo:
		s.collections(ctx, at, leads)
	default:
		s.calls(target, leads)
	}
}

// loginOf returns what a request shows of a login.
func loginOf(data []byte) login {
	kinds := map[operation.Protocol]labs.ProbeKind{
		operation.PostgreSQL: labs.ProbePostgres, operation.MySQL: labs.ProbeMySQL,
		operation.Redis: labs.ProbeRedis, operation.MongoDB: labs.ProbeMongo,
	}
	a := operation.AccountOf(data)
	return login{kinds[a.Protocol], a.User, a.Password, a.Database}
}

// products returns for each kind of server its name, and the words that its variables have in their names.
func products() map[labs.ProbeKind][2]string {
	return map[labs.ProbeKind][2]string{
		labs.ProbePostgres: {"PostgreSQL", "PG|POSTGRES|DB|DATABASE|DATASOURCE"},
		labs.ProbeMySQL:    {"MySQL", "MYSQL|MARIADB|DB|DATABASE|DATASOURCE"},
		labs.ProbeRedis:    {"Redis", "REDIS|VALKEY"},
		labs.ProbeMongo:    {"MongoDB", "MONGO(DB)?|DB|DATABASE"},
	}
}

// storeAt completes a login from the program's variables. The kind stays empty for another server.
func (s *search) storeAt(ctx context.Context, target string, l login) store {
	u, kind := s.configured(ctx, target, l.kind)
	if u == nil {
		u, kind = addressOf(target, l.kind), l.kind
	}
	product, known := products()[kind]
	if !known {
		return store{}
	}
	setting := func(suffix string) []string { return s.values(`(?i)(^|_)(` + product[1] + `)_?(` + suffix + `)$`) }
	options := u.Query()
	inURL, _ := u.User.Password()
	passwords := slices.Concat([]string{l.password, inURL, options.Get("password")}, setting("PASS(WORD|WD)?|PWD"))
	user := cmp.Or(l.user, u.User.Username(), options.Get("user"), cmp.Or(setting("USER(NAME)?")...))
	if u.User = nil; user != "" {
		u.User = url.User(user)
	}
	database := cmp.Or(l.database, strings.TrimPrefix(u.Path, "/"))
	if kind != labs.ProbeRedis {
		database = cmp.Or(database, cmp.Or(setting("NAME|DB|DATABASE")...))
	}
	for name := range options {
		if !neededOption().MatchString(name) {
			options.Del(name)
		}
	}
	u.Path, u.RawQuery = "/"+database, strings.ReplaceAll(options.Encode(), "%2F", "/")
	return store{
		kind: kind, address: u.String(), name: product[0] + " at " + target,
		passwords: slices.Compact(slices.DeleteFunc(passwords, func(p string) bool { return p == "" })),
	}
}

// neededOption matches the options of a URL that a probe needs. Any other option may hold a secret.
var neededOption = lazy(`(?i)^(host|port|socket|schema|currentSchema|ssl|tls|ssl-?mode|sslrootcert|` +
	`sslcert|sslkey|tlsCAFile|authSource|authMechanism|replicaSet|directConnection)$`)

// configured returns the URL of a server from the program's variables, or nil. kind may be empty.
func (s *search) configured(ctx context.Context, target string, kind labs.ProbeKind) (*url.URL, labs.ProbeKind) {
	for _, value := range s.values("") {
		p, err := labs.ParseProbe(value + ": query")
		if err != nil || p.Kind.PasswordVariable() == "" || cmp.Or(kind, p.Kind) != p.Kind || !p.Reads(target) {
			continue
		}
		// Another variable may name a server of production with the same port.
		if u, err := url.Parse(p.Target); err == nil && sameHost(ctx, u.Hostname(), target) {
			return u, p.Kind
		}
	}
	return nil, ""
}

// sameHost reports whether a URL's host is the host of a target.
func sameHost(ctx context.Context, host, target string) bool {
	if filepath.IsAbs(target) {
		return host == "" || host == "localhost"
	}
	reached := (&url.URL{Host: target}).Hostname()
	if host == reached {
		return true
	}
	addresses, _ := net.DefaultResolver.LookupHost(ctx, host) // an unknown host has no addresses
	return slices.Contains(addresses, reached)
}

// addressOf returns the URL of a server or of its Unix socket.
func addressOf(target string, kind labs.ProbeKind) *url.URL {
	u := &url.URL{Scheme: string(kind), Host: target}
	if dir, port, isPostgres := strings.Cut(target, "/.s.PGSQL."); isPostgres {
		u.Host, u.RawQuery = "", fmt.Sprintf("host=%s&port=%s", url.QueryEscape(dir), port)
	} else if strings.Contains(target, "/") || !strings.Contains(target, ":") {
		u.Host, u.RawQuery = "localhost", "socket="+url.QueryEscape(target)
	}
	return u
}

// values returns the values of the program's variables whose names match a pattern, the last variable first.
func (s *search) values(pattern string) (values []string) {
	matches := regexp.MustCompile(pattern).MatchString
	for _, variable := range slices.Backward(s.Env) {
		if name, value, _ := strings.Cut(variable, "="); matches(name) {
			values = append(values, value)
		}
	}
	return values
}

var dotenvLine = lazy(`^\x{FEFF}?\s*(?:export\s+)?(\w+)\s*=\s*(?:"([^"]*)"|'([^']*)'|(\S*))`)

// dotenv returns the variables of the file .env, which many programs load by themselves.
func dotenv(ctx context.Context) (variables []string) {
	lines, _ := read(ctx, "file: .env", "") // most programs have no such file
	for _, line := range lines {
		if m := dotenvLine().FindStringSubmatch(line); m != nil {
			variables = append(variables, m[1]+"="+m[2]+m[3]+m[4])
		}
	}
	return variables
}
