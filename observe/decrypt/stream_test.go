package decrypt

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/wire"
)

// watched is a program's socket, as the tracer sees it.
type watched struct {
	net.Conn
	stream         *Stream
	sent, received []byte
}

func (w *watched) Write(b []byte) (int, error) {
	w.stream.Sent(bytes.Clone(b)) // the search for source lines looks twice
	plain := w.stream.Sent(bytes.Clone(b))
	if w.sent = append(w.sent, plain...); string(plain) == "COMMIT" {
		w.stream.Substitute(operation.Substitute{Request: []byte("FAILED")})
	}
	return w.Conn.Write(b)
}

func (w *watched) Read(b []byte) (int, error) {
	n, err := w.Conn.Read(b[:min(len(b), 700)]) // across the ends of records
	w.received = append(w.received, w.stream.Received(b[:n])...)
	return n, err
}

func TestStreamReadsAndReplacesRequests(t *testing.T) {
	authority, err := wire.NewAuthority()
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AddCert(authority.Root())
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		t.Run(tls.VersionName(version), func(t *testing.T) {
			var keys Keys
			var echo sync.WaitGroup
			defer echo.Wait()
			near, far := net.Pipe()
			defer near.Close() //nolint:errcheck // a pipe
			echo.Go(func() {
				if conn, err := keys.Accept(t.Context(), far, func(string) (*tls.Certificate, error) { return authority.Issue() }); err == nil {
					_, _ = io.Copy(conn, conn)
				}
			})
			w := &watched{Conn: near, stream: keys.Follow()}
			client := tls.Client(w, &tls.Config{RootCAs: roots, ServerName: "localhost", MaxVersion: version, DynamicRecordSizingDisabled: true})
			long := strings.Repeat("row\x00", 3000)
			for _, request := range []string{"BEGIN", long, "COMMIT"} {
				_, err := io.WriteString(client, request)
				if _, unread := io.ReadFull(client, make([]byte, len(request))); err != nil || unread != nil {
					t.Fatal(err, unread)
				}
			}
			if string(w.sent) != "BEGIN"+long+"COMMIT" || string(w.received) != "BEGIN"+long+"FAILED" {
				t.Errorf("saw %d bytes sent and %d received: %.40q", len(w.sent), len(w.received), w.received)
			}
		})
	}
}

func TestHandshakeAfterMySQLsRequest(t *testing.T) {
	s, request := new(Keys).Follow(), make([]byte, mysqlRequest)
	s.Sent(request)
	s.Sent(request)
	if plain := s.Sent(append([]byte("\x16\x03\x01\x00\x40\x01"), make([]byte, 63)...)); len(plain) > 0 {
		t.Errorf("the handshake shows as %q", plain)
	}
}
