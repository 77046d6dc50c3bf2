package tunnel

import (
	"errors"
	"io"
	"net"
	"path/filepath"
	"testing"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A broker must be able to answer the last commands of a client that has half-closed its connection.
func TestAnswerAfterHalfClose(t *testing.T) {
	dir, end := t.TempDir(), New()
	defer end.Close()
	server, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	check(t, end.Export(dir, []string{server.Addr().String(), "elsewhere.invalid:9092"}))
	sockets, err := filepath.Glob(dir + "/*")
	if err != nil || len(sockets) != 1 {
		t.Fatalf("sockets %q, %v; want only the local server", sockets, err)
	}
	client, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: sockets[0]})
	check(t, err)
	_, err = client.Write([]byte("ack"))
	check(t, errors.Join(err, client.CloseWrite()))
	accepted, err := server.Accept()
	check(t, err)
	request, err := io.ReadAll(accepted)
	check(t, err)
	_, err = accepted.Write(request)
	check(t, errors.Join(err, accepted.Close()))
	if got, err := io.ReadAll(client); err != nil || string(got) != "ack" {
		t.Errorf("the answer is %q, %v", got, err)
	}
	check(t, errors.Join(client.Close(), server.Close()))
}
