package pulsar

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// greetTimeout bounds the handshake where the caller's context does not.
const greetTimeout = 10 * time.Second

// protocolVersion is a ProtocolVersion from PulsarApi.proto.
const protocolVersion = 20

// greet performs a handshake on a temporary connection and returns the broker's version.
// Unlike the client library, which reports only "connection error", greet passes on the
// broker's reason for a refusal and honors ctx.
func greet(ctx context.Context, s site) (version string, err error) {
	conn, err := brokers.Dial(ctx, s.host, s.tls)
	if err != nil {
		return "", lost(ctx, err)
	}
	defer conn.Close()                                      //nolint:errcheck // temporary connection
	stop := context.AfterFunc(ctx, func() { conn.Close() }) //nolint:errcheck // aborts the handshake
	defer stop()
	if err := conn.SetDeadline(time.Now().Add(greetTimeout)); err != nil {
		return "", lost(ctx, err)
	}
	if _, err := conn.Write(greeting(s.token)); err != nil {
		return "", lost(ctx, err)
	}
	answer, err := wire.Read(conn)
	for err == nil && answer.Kind == wire.Ping { // from a proxy that still waits for its broker
		answer, err = wire.Read(conn)
	}
	if err != nil {
		return "", lost(ctx, err)
	}
	switch answer.Kind {
	case wire.Connected:
		return strings.TrimPrefix(answer.Text(1), "Pulsar Server"), nil
	case wire.Error:
		return "", fmt.Errorf("%w: %s", brokers.ErrRefused, answer.Text(3))
	}
	return "", fmt.Errorf("%w: the broker answered the handshake with command %d", brokers.ErrRefused, answer.Kind)
}

// lost returns the context's error, if any, or wraps err in ErrConnectionLost.
func lost(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return fmt.Errorf("%w: %w", brokers.ErrConnectionLost, err)
}

// greeting encodes a CommandConnect frame.
func greeting(token string) []byte {
	c := wire.Body(nil).Text(1, "mqlab").Number(4, protocolVersion)
	if token != "" {
		c = c.Text(3, token).Text(5, "token")
	}
	return wire.Append(nil, wire.Connect, c, nil)
}
