package servers

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"strings"
)

// handshake does the server's side of TLS.
type handshake = func(context.Context, net.Conn) (net.Conn, error)

// postgresTLS returns the handshake that the settings of a PostgreSQL ask for, or nil. The server itself has only a Unix
// socket, on which it speaks no TLS.
func postgresTLS(settings []string) (handshake, error) {
	if !slices.Contains([]string{"on", "true", "yes", "1"}, strings.ToLower(valueOf(settings, "ssl"))) {
		return nil, nil //nolint:nilnil // no TLS
	}
	certificate, err := tls.LoadX509KeyPair(cmp.Or(valueOf(settings, "ssl_cert_file"), "server.crt"), cmp.Or(valueOf(settings, "ssl_key_file"), "server.key"))
	if err != nil {
		return nil, fmt.Errorf("--server postgres: read ssl_cert_file and ssl_key_file: %w", err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{certificate}}
	return func(ctx context.Context, conn net.Conn) (net.Conn, error) {
		secured := tls.Server(conn, config)
		return secured, secured.HandshakeContext(ctx)
	}, nil
}
