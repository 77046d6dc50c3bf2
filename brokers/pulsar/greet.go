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

// protocolVersion is that of PulsarApi.proto's ProtocolVersion.
const protocolVersion = 20

// greet opens a connection, says who we are, reads the broker's answer, which has its
// version, and hangs up. The client library answers a refusal with "connection error" and
// waits for a silent broker as long as it likes; this way the broker's own
// words and the caller's patience count.
func greet(ctx context.Context, s site) (version string, err error) {
	conn, err := brokers.Dial(ctx, s.host, s.tls)
	if err != nil {
		return "", lost(ctx, err)
	}
	defer conn.Close()                                      //nolint:errcheck // it was of use only until here
	stop := context.AfterFunc(ctx, func() { conn.Close() }) //nolint:errcheck // cutting it ends the handshake
	defer stop()
	if err := conn.SetDeadline(time.Now().Add(greetTimeout)); err != nil {
		return "", lost(ctx, err)
	}
	if _, err := conn.Write(greeting(s.token)); err != nil {
		return "", lost(ctx, err)
	}
	answer, err := wire.Read(conn)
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

// lost is a broken connection, or the end of the context that broke it.
func lost(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return fmt.Errorf("%w: %w", brokers.ErrConnectionLost, err)
}

// greeting is the frame of CommandConnect.
func greeting(token string) []byte {
	c := wire.Body(nil).Text(1, "mqlab").Number(4, protocolVersion)
	if token != "" {
		c = c.Text(3, token).Text(5, "token")
	}
	return wire.Append(nil, wire.Connect, c, nil)
}
