package pulsar

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
)

// site is a parsed address: the broker's endpoints, the credentials and the namespace.
type site struct {
	host      string // host:port of the binary protocol
	tls       bool
	admin     url.URL
	token     string // empty means no authentication
	namespace string // tenant/namespace
}

// locate parses pulsar://:TOKEN@host:port/tenant/namespace?admin=http://host:port. The
// defaults are port 6650, no token, public/default and an admin API on port 8080 of the
// broker's host. With tls=true the default ports are 6651 and 8443 (https).
func locate(at brokers.Address) (site, error) {
	u := at.URL()
	set, err := at.Settings("admin")
	if err != nil {
		return site{}, err
	}
	s := site{host: u.Host, tls: set.Has("tls"), namespace: strings.Trim(u.Path, "/")}
	port, text := "6650", "http://"+net.JoinHostPort(u.Hostname(), "8080")
	if s.tls {
		port, text = "6651", "https://"+net.JoinHostPort(u.Hostname(), "8443")
	}
	if u.Port() == "" {
		s.host = net.JoinHostPort(u.Hostname(), port)
	}
	if s.namespace == "" {
		s.namespace = "public/default"
	}
	if parts := strings.Split(s.namespace, "/"); len(parts) != 2 || slices.Contains(parts, "") {
		return site{}, errors.New("read the broker URL: the path must be /tenant/namespace")
	}
	if password, ok := u.User.Password(); ok {
		s.token = password
	} else if u.User.Username() != "" {
		return site{}, errors.New("read the broker URL: the token must follow a colon, as in pulsar://:TOKEN@127.0.0.1:6650")
	}
	if set.Get("admin") != "" {
		text = set.Get("admin")
	}
	admin, err := url.Parse(text)
	isHTTP := err == nil && (admin.Scheme == "http" || admin.Scheme == "https")
	if !isHTTP || admin.Host == "" {
		return site{}, errors.New("read the broker URL: admin must be a URL such as http://127.0.0.1:8080")
	}
	s.admin = url.URL{Scheme: admin.Scheme, Host: admin.Host, Path: strings.TrimSuffix(admin.Path, "/")}
	return s, nil
}

// topic returns the fully qualified topic name.
func (s site) topic(d brokers.Destination) string {
	return "persistent://" + s.namespace + "/" + d.OnWire(d.Topic)
}

// enter checks that the broker responds, accepts the credentials and has the namespace.
// Every connecting method calls enter first, because the client library reports all three
// failures as "connection error", and only after its own timeout.
func enter(ctx context.Context, at brokers.Address) (*admin, error) {
	s, err := locate(at)
	if err != nil {
		return nil, err
	}
	version, err := greet(ctx, s)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", at, err)
	}
	a := &admin{site: s, version: version, http: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}}
	return a, a.namespace(ctx)
}

// Servers implements brokers.Locator.
func (Driver) Servers(_ context.Context, at brokers.Address) ([]string, error) {
	s, err := locate(at)
	return []string{s.host, s.admin.Host}, err
}
