// Package mock stands in for an HTTP service, such as a payment provider, or for a mail server. The mock
// carries out each request once for an idempotency key, and lists the requests that it has carried out.
package mock

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
)

// Service is a host that the mock stands in for.
type Service struct {
	Host string
	Port uint16 // 0: every port
	File string // has the body of the answers, or mappings; empty: {}

	scheme string // empty: the port decides
}

// The protocols of a mock. HTTP may use TLS, SMTP may use STARTTLS, and SMTPS begins with TLS.
const (
	schemeHTTP  = "http"
	schemeSMTP  = "smtp"
	schemeSMTPS = "smtps"
)

// schemeAt returns the protocol of a port. The client's bytes cannot decide: a mail client waits for the
// server's greeting, and an HTTP client may also connect long before it speaks.
func (s Service) schemeAt(port uint16) string {
	switch {
	case port == 465 && s.scheme != schemeHTTP:
		return schemeSMTPS
	case s.scheme != "":
		return s.scheme
	case port == 25, port == 587, port == 2525:
		return schemeSMTP
	}
	return schemeHTTP
}

// withScheme returns the service for the scheme of a URL, which may be empty.
func (s Service) withScheme(scheme string) (Service, error) {
	switch {
	case scheme == schemeSMTP, scheme == schemeSMTPS:
		if s.scheme = scheme; s.File != "" {
			return s, fmt.Errorf("a mail server has no answer file: remove =%s", s.File)
		}
	case (scheme != "" || s.File != "") && s.schemeAt(s.Port) != schemeHTTP:
		s.scheme = schemeHTTP
	}
	return s, nil
}

// Prefix begins the name by which moments know a service.
const Prefix = "mock "

var hostName = regexp.MustCompile(`^[a-z0-9_]([a-z0-9_.-]*[a-z0-9])?$`)

var schemePrefix = regexp.MustCompile(`^(http|smtp)s?://`)

// Parse reads a text of the form HOST[:PORT][=FILE]. HOST may be written as a URL without a path, whose
// scheme is http, https, smtp or smtps.
func Parse(text string) (Service, error) {
	address, file, hasFile := strings.Cut(text, "=")
	if strings.Contains(address, "@") { // the error must not show a password
		return Service{}, errors.New("leave the login out of the address; the mock accepts any user and password")
	}
	address = strings.ToLower(strings.TrimSpace(address))
	prefix := schemePrefix.FindString(address)
	address = strings.TrimSuffix(address[len(prefix):], "/")
	s := Service{Host: address, File: strings.TrimSpace(file)}
	if host, number, err := net.SplitHostPort(address); err == nil {
		port, err := strconv.ParseUint(number, 10, 16)
		if err != nil || port == 0 {
			return s, fmt.Errorf("%q is no port", number)
		}
		s.Host, s.Port = host, uint16(port)
	}
	addr, err := netip.ParseAddr(s.Host)
	switch {
	case err != nil && !hostName.MatchString(s.Host), hasFile && s.File == "":
		return s, fmt.Errorf("expected HOST[:PORT][=FILE], such as api.example.com=answer.json, not %q", text)
	case s.Port == 0 && (s.Host == "localhost" || addr.IsLoopback()):
		return s, fmt.Errorf("%s needs a port, because the program's other servers are there too", s.Host)
	}
	return s.withScheme(strings.TrimSuffix(prefix, "://"))
}

// String returns the host, and the port if the service has one.
func (s Service) String() string {
	if s.Port == 0 {
		return s.Host
	}
	return net.JoinHostPort(s.Host, strconv.Itoa(int(s.Port)))
}

// At reports whether a connection is meant for the service. name is the host name behind the address.
func (s Service) At(to netip.AddrPort, name string) bool {
	addr, _ := netip.ParseAddr(s.Host) // invalid for a host name
	local := name == "" && to.Addr().IsLoopback() && (s.Host == "localhost" || addr.IsLoopback())
	return (s.Port == 0 || s.Port == to.Port()) && (s.Host == name || addr == to.Addr() || local)
}

// Addressed reports whether the first bytes of a connection are meant for the service: a TLS handshake
// with its name, or an HTTP request for its host, perhaps to a proxy.
func (s Service) Addressed(first []byte) bool {
	if _, err := netip.ParseAddr(s.Host); err == nil || s.Host == "localhost" {
		return false
	}
	serverName := append([]byte{0, 0, byte(len(s.Host))}, s.Host...)
	header := regexp.MustCompile(`(?i)^(CONNECT |(?s:[A-Z]+ .*)\r\nHost: *)` + regexp.QuoteMeta(s.Host) + `[:\r ]`)
	return bytes.HasPrefix(first, []byte{tlsHandshake}) && bytes.Contains(first, serverName) || header.Match(first)
}
