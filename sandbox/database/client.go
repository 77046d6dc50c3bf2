package database

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/observe/wire"
)

// Client is a connection from a program.
type Client struct {
	net.Conn
	// Secure does the server's handshake of TLS. Without it, clients are offered no TLS.
	Secure func(context.Context, net.Conn) (net.Conn, error)
	// SetBack is called if the connection has failed only because its server was not ready. It may be nil.
	SetBack func()

	in      *bufio.Reader
	greeted *mysqlGreeting // by Identify
}

// NewClient takes an accepted connection.
func NewClient(conn net.Conn) *Client {
	const bufferSize = 32 << 10
	return &Client{Conn: conn, in: bufio.NewReaderSize(conn, bufferSize)}
}

func (c *Client) Read(b []byte) (int, error) { return c.in.Read(b) }

func (c *Client) startTLS(ctx context.Context) error {
	if c.Secure == nil {
		return errors.New("the server has no TLS")
	}
	conn, err := c.Secure(ctx, &Client{Conn: c.Conn, in: c.in})
	if err == nil {
		c.Conn, c.in = conn, NewClient(conn).in
	}
	return err
}

// unwrap ends the TLS with which a connection begins, if there is any.
func (c *Client) unwrap(ctx context.Context) error {
	first, err := c.in.Peek(2)
	if err == nil && wire.IsTLS(first) {
		return c.startTLS(ctx)
	}
	return err
}

// await waits a limited time until some bytes have arrived, and returns all that have.
func (c *Client) await(size int, limit time.Duration) ([]byte, error) {
	_ = c.SetReadDeadline(time.Now().Add(limit)) // the read notices a closed connection
	_, err := c.in.Peek(size)
	_ = c.SetReadDeadline(time.Time{})
	arrived, _ := c.in.Peek(c.in.Buffered())
	return arrived, err
}

func (c *Client) hungUp() bool {
	_, err := c.await(c.in.Buffered()+1, time.Millisecond)
	return errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET)
}

func (c *Client) setBack() error {
	if c.SetBack != nil {
		c.SetBack()
	}
	return errors.New("the server was not ready for the client")
}

// join copies both directions until they have ended. The server gets all that the client has sent before its end.
func join(ctx context.Context, client, server net.Conn, requests, answers func(to io.Writer, from io.Reader) error) error {
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	var back sync.WaitGroup
	back.Go(func() {
		_ = answers(lenient{client}, server) // the client notices the end
		_ = client.Close()
	})
	err := requests(server, client)
	_ = server.(*net.UnixConn).CloseWrite() // fails if the server has gone
	back.Wait()
	return err
}

// lenient drops the answers to a client that has gone, whose last requests may still be on their way.
type lenient struct{ io.Writer }

func (l lenient) Write(b []byte) (int, error) {
	_, _ = l.Writer.Write(b)
	return len(b), nil
}

func unchanged(to io.Writer, from io.Reader) error {
	_, err := io.Copy(to, from)
	return err
}

// readMessage reads a message whose size, header included, stands in its first four bytes.
func readMessage(from io.Reader, sizeOf func([]byte) uint32) ([]byte, error) {
	const header, largest = 4, 64 << 20
	message := make([]byte, header)
	if _, err := io.ReadFull(from, message); err != nil {
		return nil, err
	}
	size := sizeOf(message)
	if size < header || size > largest {
		return nil, fmt.Errorf("a message cannot have %d bytes", size)
	}
	message = append(message, make([]byte, size-header)...)
	_, err := io.ReadFull(from, message[header:])
	return message, err
}
