package network

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

func isSocket(address string) bool {
	return strings.HasPrefix(address, "/") || strings.HasPrefix(address, "@")
}

func local(port uint16) string { return fmt.Sprint("localhost:", port) }

// identity returns the same name for all addresses of a server. original is empty for a server on another machine.
func identity(ctx context.Context, address string, port uint16) (name, original string) {
	if isSocket(address) && port == 0 {
		return address, address
	}
	if isSocket(address) {
		if _, err := os.Stat(address); err != nil { // the server may run in a container
			address = local(port)
		}
		return local(port), address
	}
	host, _, _ := net.SplitHostPort(address) // the fence has joined them
	onlyFile := net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) { return nil, errors.ErrUnsupported }}
	found, err := onlyFile.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return address, ""
	}
	switch ip := found[0].Unmap(); {
	case ip == netip.IPv6Loopback(), ip == netip.AddrFrom4([4]byte{127, 0, 0, 1}):
		return local(port), local(port)
	case ip.IsLoopback():
		name = netip.AddrPortFrom(ip, port).String()
		return name, name
	default:
		return netip.AddrPortFrom(ip, port).String(), ""
	}
}

var (
	// collector matches the usual addresses of syslog, OTLP, Logstash, StatsD, Datadog, Zipkin, SkyWalking, Graylog, Jaeger,
	// Fluentd and some hosted services.
	collector = lazy.Regexp(`:(514|431[78]|456[0-3]|5044|812[56]|9411|11800|12201|14250|14268|24224)$|` +
		`(^|\.)(sentry\.io|datadoghq\.(com|eu)|newrelic\.com|nr-data\.net|honeycomb\.io):\d+$`)
	// telemetryRequest matches the endpoints of OTLP and of Sentry.
	telemetryRequest = lazy.Regexp(`^POST \S*/(v1/(traces|metrics|logs)|api/\d+/(envelope|store)/?)[ ?]`)
	systemSocket     = lazy.Regexp(`^(/dev/log$|(/var)?/run/(systemd|dbus|datadog|avahi-daemon)/|/var/lib/sss/pipes/)`)
	databaseSocket   = lazy.Regexp(`(?i)redis|valkey|mysql|maria|mongo|PGSQL`)
)

// needsNoMention reports whether a refusal takes nothing from the test: the socket belongs to the
// system, or the connection would fail without the sandbox too.
func needsNoMention(address string) bool {
	if !isSocket(address) {
		return false
	}
	_, err := os.Stat(address)
	missing := address[0] == '/' && errors.Is(err, fs.ErrNotExist)
	return systemSocket().MatchString(address) || missing && !databaseSocket().MatchString(address)
}

// isMockPort reports whether a port is a usual one of HTTP or SMTP.
func isMockPort(port uint16) bool {
	return slices.Contains([]uint16{25, 80, 443, 465, 587, 2525}, port)
}

// advice returns the flags that would serve a refused address. silent is set if the client has waited for a greeting.
func advice(address string, port uint16, silent bool) string {
	switch {
	case isSocket(address):
		return "--reach " + address + " opens the way to the real server"
	case silent && !isMockPort(port):
		return fmt.Sprintf("add --mock smtp://%s if it is a mail server, or --reach %[1]s for the real one", address)
	}
	return fmt.Sprintf("add --mock %s, or --reach %[1]s for the real one", address)
}
