package connect

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/scenario"
)

// serverURL is the URL of a database, from a variable or a probe.
type serverURL struct {
	*url.URL
	kind     scenario.ProbeKind
	variable string
	password string // of a probe
}

func (u serverURL) user() string { return cmp.Or(u.User.Username(), u.Query().Get("user")) }

func (u serverURL) database() string {
	name := strings.TrimPrefix(u.Path, "/")
	if u.kind == scenario.ProbeRedis {
		return cmp.Or(name, "0")
	}
	return name
}

// likeness is highest for the URL that a login was made with. The user weighs most, because the password goes with it.
func (u serverURL) likeness(l Credentials) (score int) {
	if u.user() == l.User {
		score += 2
	}
	if u.database() == l.Database {
		score++
	}
	return score
}

// probeURLs returns the URLs of the probes that read a server. kind may be empty.
func probeURLs(ctx context.Context, probes []scenario.Probe, target string, kind scenario.ProbeKind) (urls []serverURL) {
	for _, p := range probes {
		suits := p.Kind.PasswordVariable() != "" && cmp.Or(kind, p.Kind) == p.Kind
		if !suits || !p.Reads(target) {
			continue
		}
		// Reads compares only the ports, and a production server may have the same port.
		if u, err := url.Parse(p.Target); err == nil && sameHost(ctx, cmp.Or(u.Query().Get("host"), u.Hostname()), target) {
			urls = append(urls, serverURL{URL: u, kind: p.Kind, password: p.Password})
		}
	}
	return urls
}

// hostList matches the hosts in a URL, or in a plain list such as "a:6379,b:6379".
var hostList = lazy.Regexp(`^.*\bhost=([^&;\s]*)|^(?:[\w+:]+://)?(?:[^/?]*@)?(?:tcp\()?([^/?#)]*)`)

// leadsTo reports whether a host, a list of hosts or a URL may stand for a target.
func leadsTo(ctx context.Context, address, target string) bool {
	if p, err := scenario.ParseProbe(address + ": query"); err == nil && p.Kind.PasswordVariable() != "" {
		if portOf(target) != "" && !p.Reads(target) {
			return false
		}
	}
	m := hostList().FindStringSubmatch(address)
	return slices.ContainsFunc(strings.Split(m[1]+m[2], ","), func(host string) bool {
		if name, port, err := net.SplitHostPort(host); err == nil {
			return samePort(port, target) && sameHost(ctx, name, target)
		}
		return sameHost(ctx, strings.Trim(host, "[]"), target)
	})
}

const postgresSocket = "/.s.PGSQL."

// portOf returns the port of a target. Among Unix sockets, only PostgreSQL's have one.
func portOf(target string) string {
	if _, port, found := strings.Cut(target, postgresSocket); found {
		return port
	}
	_, port, _ := net.SplitHostPort(target) // empty for a path
	return port
}

func samePort(port, target string) bool { return cmp.Or(portOf(target), port) == port }

func isSocket(target string) bool {
	return strings.Contains(target, "/") || !strings.Contains(target, ":")
}

func isLocal(host string) bool {
	return slices.Contains([]string{"", "localhost", "127.0.0.1", "::1", "0.0.0.0"}, host)
}

// sameHost reports whether a host, which may be the folder of a socket, is the host of a target.
func sameHost(ctx context.Context, host, target string) bool {
	if isSocket(target) {
		return isLocal(host) || filepath.Clean(host) == filepath.Dir(target)
	}
	reached := (&url.URL{Host: target}).Hostname()
	if isLocal(host) || host == reached {
		return isLocal(host) == isLocal(reached)
	}
	addresses, _ := net.DefaultResolver.LookupHost(ctx, host) // an unknown host has no addresses
	return slices.Contains(addresses, reached)
}

// addressOf returns the URL of a server or of its Unix socket.
func addressOf(target string, kind scenario.ProbeKind) *url.URL {
	u := &url.URL{Scheme: string(kind), Host: target}
	if dir, port, isPostgres := strings.Cut(target, postgresSocket); isPostgres {
		u.Host, u.RawQuery = "", fmt.Sprintf("host=%s&port=%s", url.QueryEscape(dir), port)
	} else if isSocket(target) {
		u.Host, u.RawQuery = "localhost", "socket="+url.QueryEscape(target)
	}
	return u
}
