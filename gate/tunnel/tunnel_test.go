package tunnel

import (
	"errors"
	"io"
	"net"
	"path/filepath"
	"testing"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// A broker must be able to answer the last commands of a client that has half-closed its connection.
func TestAnswerAfterHalfClose(t *testing.T) {
	dir, end, server := t.TempDir(), New(), must(net.Listen("tcp", "127.0.0.1:0"))
	defer end.Close()
	must(0, end.Export(dir, []string{server.Addr().String(), "elsewhere.invalid:9092"}))
	sockets := must(filepath.Glob(dir + "/*"))
	if len(sockets) != 1 {
		t.Fatalf("sockets %q, want only the local server", sockets)
	}
	client := must(net.DialUnix("unix", nil, &net.UnixAddr{Name: sockets[0]}))
	must(client.Write([]byte("ack")))
	must(0, client.CloseWrite())
	accepted := must(server.Accept())
	must(accepted.Write(must(io.ReadAll(accepted))))
	must(0, accepted.Close())
	if got := string(must(io.ReadAll(client))); got != "ack" {
		t.Errorf("the answer is %q", got)
	}
	must(0, errors.Join(client.Close(), server.Close()))
}
