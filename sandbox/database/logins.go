package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// Logins is what a test tells about the user's databases.
type Logins struct {
	Copies    []URL // of --copy
	Probes    []scenario.Probe
	Variables []string // of the program, each NAME=VALUE
	Login     string   // USER:PASSWORD
	// Largest bounds the bytes of a database that is copied. The default is 1 GB.
	Largest int64

	used sync.Map // each URL of Copies that has been copied
	told sync.Map // the password that a client has given for each Account
}

// passwordOf returns the password of an account as far as it is known, or "".
func (l *Logins) passwordOf(kind scenario.ProbeKind, a Account) string {
	if told, found := l.told.Load(a); found {
		return told.(string)
	}
	return cmp.Or(a.Password, connect.Login(l.Login).PasswordOf(kind, a.User))
}

// URL is the address of a database.
type URL struct {
	*url.URL
	Kind scenario.ProbeKind
}

// ParseURL reports false for a text that is no database's URL.
func ParseURL(text string) (URL, bool) {
	p, err := scenario.ParseProbe(text + ": query")
	if err != nil || UsualPort(p.Kind) == 0 {
		return URL{}, false
	}
	u, err := url.Parse(p.Target)
	return URL{u, p.Kind}, err == nil
}

// Server returns HOST:PORT or the path of a socket.
func (u URL) Server() string {
	options := u.Query()
	host := strings.ToLower(cmp.Or(u.Hostname(), "localhost"))
	host, port := cmp.Or(options.Get("host"), host), cmp.Or(options.Get("port"), u.Port(), fmt.Sprint(UsualPort(u.Kind)))
	switch {
	case options.Has("socket"):
		return options.Get("socket")
	case filepath.IsAbs(host):
		return filepath.Join(host, ".s.PGSQL."+port)
	case host == "127.0.0.1", host == "::1":
		host = "localhost"
	}
	return net.JoinHostPort(host, port)
}

// Account returns the login in the URL.
func (u URL) Account() Account {
	password, _ := u.User.Password()
	return Account{
		User: cmp.Or(u.User.Username(), u.Query().Get("user")), Password: cmp.Or(password, u.Query().Get("password")),
		Database: strings.TrimPrefix(u.Path, "/"),
	}
}

// urlAt returns the URL of a server.
func urlAt(kind scenario.ProbeKind, server string) *url.URL {
	u := &url.URL{Scheme: string(kind), Host: server, Path: "/"}
	if dir, port, found := strings.Cut(server, "/.s.PGSQL."); found {
		u.Host, u.RawQuery = "", url.Values{"host": {dir}, "port": {port}}.Encode()
	} else if networkOf(server) == "unix" {
		u.Host, u.RawQuery = "localhost", url.Values{"socket": {server}}.Encode()
	}
	return u
}

func networkOf(server string) string {
	if strings.HasPrefix(server, "/") || strings.HasPrefix(server, "@") {
		return "unix"
	}
	return "tcp"
}

// URLs returns all addresses of databases that the test mentions.
func (l *Logins) URLs() []URL {
	all, texts := slices.Clone(l.Copies), []string(nil)
	for _, variable := range slices.Backward(l.Variables) {
		_, value, _ := strings.Cut(variable, "=")
		texts = append(texts, value)
	}
	for _, p := range l.Probes {
		texts = append(texts, p.Target)
	}
	for _, text := range texts {
		if u, ok := ParseURL(text); ok {
			all = append(all, u)
		}
	}
	return all
}

// Unused returns the URLs of --copy for which no client has asked.
func (l *Logins) Unused() []URL {
	return slices.DeleteFunc(slices.Clone(l.Copies), func(u URL) bool {
		_, used := l.used.Load(u)
		return used
	})
}

// Check refuses a URL of --copy at which there is no database that can be copied.
func (l *Logins) Check(ctx context.Context) error {
	for _, u := range l.Copies {
		s := New(Config{Kind: u.Kind, Logins: l})
		_, err := s.namedSource(ctx, u, Account{Database: u.Account().Database})
		if mayAskProgram := u.Kind == scenario.ProbePostgres && errors.Is(err, errNoPassword); err != nil && !mayAskProgram {
			return fmt.Errorf("--copy: read the %s at %s%s: %w", u.Kind, u.Server(), u.Path, err)
		}
	}
	return nil
}
