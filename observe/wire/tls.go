package wire

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/url"
)

// Dial connects to a server of a broker, through TLS if the broker's URL has tls=true.
func Dial(ctx context.Context, broker *url.URL, server string) (net.Conn, error) {
	if Encrypted(broker) {
		return new(tls.Dialer).DialContext(ctx, "tcp", server)
	}
	return new(net.Dialer).DialContext(ctx, "tcp", server)
}

// Encrypted reports whether a broker's URL asks for TLS.
func Encrypted(broker *url.URL) bool { return broker.Query().Has("tls") }

// tlsRecord begins a TLS handshake record.
const tlsRecord = "\x16\x03"

// IsTLS reports whether the first bytes of a connection begin a TLS handshake.
func IsTLS(first []byte) bool { return bytes.HasPrefix(first, []byte(tlsRecord)) }

// Certifier serves the programs that connect through TLS.
type Certifier interface {
	// Certificate returns the proxy's certificate. serverName may be empty.
	Certificate(serverName string) (*tls.Certificate, error)
	// Trusted is called when a program has sent data through TLS.
	Trusted()
}

// peeked is a connection whose first bytes have been inspected. A buffer reads from the
// connection only when the buffer is empty, so Proxy.Drained stays exact.
type peeked struct {
	net.Conn
	buffer *bufio.Reader
}

func (p peeked) Read(b []byte) (int, error) { return p.buffer.Read(b) }

func peek(c net.Conn) (_ net.Conn, first []byte, err error) {
	p := peeked{c, bufio.NewReader(c)}
	first, err = p.buffer.Peek(len(tlsRecord))
	return p, first, err
}

// Decrypted returns the plain text of a program's connection, with or without TLS. protocol is
// offered to a client that negotiates its application protocol.
func Decrypted(program net.Conn, by Certifier, protocol string) (io.ReadWriter, error) {
	program, first, err := peek(program)
	if err != nil || !IsTLS(first) {
		return program, err
	}
	if by == nil {
		return nil, &Error{Why: "the program speaks TLS, and this proxy has no certificate"}
	}
	program, _, err = peek(tls.Server(program, &tls.Config{
		SessionTicketsDisabled: true,
		NextProtos:             []string{protocol},
		GetCertificate:         func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) { return by.Certificate(hello.ServerName) },
	}))
	if err == nil {
		by.Trusted()
	}
	return program, err
}

// socket returns the TCP connection below TLS. Closing the socket never waits for the peer.
func socket(c net.Conn) *net.TCPConn {
	if encrypted, ok := c.(*tls.Conn); ok {
		c = encrypted.NetConn()
	}
	return c.(*net.TCPConn)
}
