package brokers

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// Address is a broker URL, including any password. An Address prints without the
// password. The double pointer protects the password too: fmt does not call String on
// unexported fields, and dereferences a single pointer when a verb does not match.
type Address struct{ u **url.URL }

// ParseAddress parses a broker URL such as
// amqp://user:password@host:5672/vhost?management=http://host:15672. Errors never quote
// the input, which may contain a password.
func ParseAddress(s string) (Address, error) {
	s = strings.TrimSpace(s)
	u, err := url.Parse(s)
	badPort := err != nil && strings.Contains(err.Error(), "invalid port") && !unescapedPassword.MatchString(s)
	malformed := err != nil || u.Scheme == "" || u.Host == ""
	switch {
	case badPort:
		return Address{}, errors.New("parse broker URL: the port is not a number")
	case err != nil && strings.Contains(s, "@"), unescapedPassword.MatchString(s), err == nil && u.Fragment != "":
		return Address{}, errors.New("parse broker URL: a password must be percent-encoded: %25 for %, %2F for /, %3F for ?, %23 for #, %40 for @")
	case malformed:
		return Address{}, errors.New("parse broker URL: want scheme://host:port, as in amqp://guest:guest@127.0.0.1:5672")
	}
	return Address{&u}, nil
}

// unescapedPassword matches an unescaped /, ? or # in a password. These characters end
// the host early, so the rest of the password would be printed as a port, path or
// fragment.
var unescapedPassword = regexp.MustCompile(`^[^:]*://[^/?#]*([/#][^?]*|[^?]*\?[^=]*)@`)

// IsZero reports whether there is no address.
func (a Address) IsZero() bool { return a.u == nil }

// Scheme returns the URL scheme, such as amqp.
func (a Address) Scheme() string {
	if a.u == nil {
		return ""
	}
	return (*a.u).Scheme
}

// URL returns a copy of the URL, including the password. The zero Address yields an empty URL.
func (a Address) URL() *url.URL {
	if a.u == nil {
		return &url.URL{}
	}
	c := **a.u
	return &c
}

// Settings returns the URL's query parameters. Names not listed in known are an error,
// except tls, which every product accepts and which must be true or absent.
func (a Address) Settings(known ...string) (url.Values, error) {
	known = append(known, "tls")
	settings := a.URL().Query()
	for name := range settings {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("read the broker URL: unknown setting %q; valid settings: %s", name, strings.Join(known, ", "))
		}
	}
	if settings.Has("tls") && settings.Get("tls") != "true" {
		return nil, errors.New("read the broker URL: tls must be true or omitted")
	}
	return settings, nil
}

// Dial connects to a broker server, over TLS if secure is set.
func Dial(ctx context.Context, hostPort string, secure bool) (net.Conn, error) {
	if secure {
		return new(tls.Dialer).DialContext(ctx, "tcp", hostPort)
	}
	return new(net.Dialer).DialContext(ctx, "tcp", hostPort)
}

// Secret returns the URL with the password. Use the result only in a child's environment;
// never print or store it.
func (a Address) Secret() string {
	if a.u == nil {
		return ""
	}
	return (*a.u).String()
}

// String returns the URL without the password and without the query, which may contain a
// second password.
func (a Address) String() string {
	if a.u == nil {
		return "(no address)"
	}
	c := **a.u
	c.RawQuery = ""
	if c.User != nil {
		c.User = url.User(c.User.Username())
	}
	return c.String()
}

// GoString keeps the password out of %#v too.
func (a Address) GoString() string { return a.String() }

// MarshalText keeps the password out of evidence.
func (a Address) MarshalText() ([]byte, error) { return []byte(a.String()), nil }

// UnmarshalText reads an address back from evidence, without its password.
func (a *Address) UnmarshalText(b []byte) error {
	if string(b) == "" || string(b) == (Address{}).String() {
		*a = Address{}
		return nil
	}
	p, err := ParseAddress(string(b))
	*a = p
	return err
}

// MarshalBinary is MarshalText for encoding/gob.
func (a Address) MarshalBinary() ([]byte, error) { return a.MarshalText() }

// UnmarshalBinary is UnmarshalText for encoding/gob.
func (a *Address) UnmarshalBinary(b []byte) error { return a.UnmarshalText(b) }

// Locator is a driver that lists its broker's servers. A driver with a proxy must be a Locator.
type Locator interface {
	// Servers returns every HOST:PORT to which the driver or a program connects.
	Servers(ctx context.Context, at Address) ([]string, error)
}
