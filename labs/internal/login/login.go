// Package login finds the address and the password of a database, from a program's requests and variables.
package login

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
)

// Login is the part of a database's address that the program's requests show.
type Login struct {
	Kind                     labs.ProbeKind
	User, Password, Database string
}

// KindOf returns the kind of database that speaks a protocol, or "".
func KindOf(p operation.Protocol) labs.ProbeKind {
	return map[operation.Protocol]labs.ProbeKind{
		operation.PostgreSQL: labs.ProbePostgres, operation.MySQL: labs.ProbeMySQL,
		operation.Redis: labs.ProbeRedis, operation.MongoDB: labs.ProbeMongo,
	}[p]
}

// Of returns what a request shows of a login.
func Of(data []byte) Login {
	a := operation.AccountOf(data)
	return Login{KindOf(a.Protocol), a.User, a.Password, a.Database}
}

// With adds what a later request shows.
func (l Login) With(later Login) Login {
	if cmp.Or(l.Kind, later.Kind) != later.Kind {
		return l
	}
	return Login{later.Kind, cmp.Or(later.User, l.User), cmp.Or(later.Password, l.Password), cmp.Or(later.Database, l.Database)}
}

// Database says how to reach a database.
type Database struct {
	Kind      labs.ProbeKind
	Address   string   // without a password
	Name      string   // for people
	Passwords []string // that the program may use, the likeliest first
}

// mostPasswords bounds the attempts to log in, because a server may lock an account.
const mostPasswords = 3

// Variables are the variables of a program, each NAME=VALUE. The last one wins.
type Variables []string

// products returns for each kind of server its name, and the words that its variables have in their names.
func products() map[labs.ProbeKind][2]string {
	return map[labs.ProbeKind][2]string{
		labs.ProbePostgres: {"PostgreSQL", "PG|POSTGRES|DB|DATABASE|DATASOURCE"},
		labs.ProbeMySQL:    {"MySQL", "MYSQL|MARIADB|DB|DATABASE|DATASOURCE"},
		labs.ProbeRedis:    {"Redis", "REDIS|VALKEY"},
		labs.ProbeMongo:    {"MongoDB", "MONGO(DB)?|DB|DATABASE"},
	}
}

// Complete completes a login from the program's variables. The kind stays empty for another server.
func (v Variables) Complete(ctx context.Context, target string, l Login) Database {
	u, kind := v.configured(ctx, target, l.Kind)
	if u == nil {
		u, kind = addressOf(target, l.Kind), l.Kind
	}
	product, known := products()[kind]
	if !known {
		return Database{}
	}
	setting := func(suffix string) []string { return v.values(`(?i)(^|_)(` + product[1] + `)_?(` + suffix + `)$`) }
	options := u.Query()
	inURL, _ := u.User.Password()
	passwords := slices.Concat([]string{l.Password, inURL, options.Get("password")}, setting("PASS(WORD|WD)?|PWD"))
	user := cmp.Or(l.User, u.User.Username(), options.Get("user"), cmp.Or(setting("USER(NAME)?")...))
	if u.User = nil; user != "" {
		u.User = url.User(user)
	}
	database := cmp.Or(l.Database, strings.TrimPrefix(u.Path, "/"))
	if home := strings.TrimPrefix(u.Path, "/"); kind == labs.ProbeMongo && user != "" && database != home {
		options.Set("authSource", cmp.Or(options.Get("authSource"), home, "admin")) // the URL's database has the account
	}
	if kind != labs.ProbeRedis {
		database = cmp.Or(database, cmp.Or(setting("NAME|DB|DATABASE")...))
	}
	for name := range options {
		if !neededOption().MatchString(name) {
			options.Del(name)
		}
	}
	u.Path, u.RawQuery = "/"+database, strings.ReplaceAll(options.Encode(), "%2F", "/")
	passwords = slices.Compact(slices.DeleteFunc(passwords, func(p string) bool { return p == "" }))
	return Database{kind, u.String(), product[0] + " at " + target, passwords[:min(len(passwords), mostPasswords)]}
}

// neededOption matches the options of a URL that a probe needs. Any other option may hold a secret.
var neededOption = lazy.Regexp(`(?i)^(host|port|socket|schema|currentSchema|ssl|tls|ssl-?mode|sslrootcert|` +
	`sslcert|sslkey|tlsCAFile|authSource|authMechanism|replicaSet|directConnection)$`)

// configured returns the URL of a server from the program's variables, or nil. kind may be empty.
func (v Variables) configured(ctx context.Context, target string, kind labs.ProbeKind) (*url.URL, labs.ProbeKind) {
	for _, value := range v.values("") {
		p, err := labs.ParseProbe(value + ": query")
		if err != nil || p.Kind.PasswordVariable() == "" || cmp.Or(kind, p.Kind) != p.Kind || !p.Reads(target) {
			continue
		}
		// Another variable may name a server of production with the same port.
		if u, err := url.Parse(p.Target); err == nil && sameHost(ctx, cmp.Or(u.Query().Get("host"), u.Hostname()), target) {
			return u, p.Kind
		}
	}
	return nil, ""
}

// sameHost reports whether a URL's host is the host of a target.
func sameHost(ctx context.Context, host, target string) bool {
	if filepath.IsAbs(target) {
		return host == "" || host == "localhost" || filepath.Clean(host) == filepath.Dir(target)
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
func (v Variables) values(pattern string) (values []string) {
	matches := regexp.MustCompile(pattern).MatchString
	for _, variable := range slices.Backward(v) {
		if name, value, _ := strings.Cut(variable, "="); matches(name) {
			values = append(values, value)
		}
	}
	return values
}
