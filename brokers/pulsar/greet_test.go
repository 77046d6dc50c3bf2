package pulsar

import (
	"net"
	"sync"
	"testing"

	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

func TestPingMayPrecedeTheAnswerToTheHandshake(t *testing.T) {
	ln, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	defer serving.Wait()
	defer ln.Close() //nolint:errcheck // ends the server
	serving.Go(func() {
		conn, err := ln.Accept()
		if err != nil {
			return
		}
		defer conn.Close()     //nolint:errcheck // greet notices a failure
		_, _ = wire.Read(conn) // as above
		_, _ = conn.Write(wire.Append(wire.Append(nil, wire.Ping, nil, nil), wire.Connected, nil, nil))
	})
	if _, err := greet(t.Context(), site{host: ln.Addr().String()}); err != nil {
		t.Error(err)
	}
}
