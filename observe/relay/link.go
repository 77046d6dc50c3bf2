package relay

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/observe/operation"
)

const (
	// lastBytes bounds the time in which the bytes of an ended program are passed on.
	lastBytes = time.Second
	// silence is the pause after which an answer counts as complete. longestAnswer bounds the wait for that pause.
	silence       = 25 * time.Millisecond
	longestAnswer = time.Second
	bufferSize    = 32 << 10
)

// The states of a link's fault.
const (
	none       int32 = iota
	refuseNext       // the next request gets a 503
	loseNext         // the next request loses its answer
	losing           // the request is on its way
)

// stream is a TCP connection or a Unix stream.
type stream interface {
	net.Conn
	CloseWrite() error
}

// link is one connection through the relay.
type link struct {
	name   string // of the server
	server stream
	fault  atomic.Int32
	tamper func([]byte) bool // see Relay
	http2  multiplex
	swaps  operation.Swaps

	detached atomic.Bool // the server has been taken off the link
	ignored  atomic.Bool // no answer will come
}

// run copies both directions until they have ended. The end of ctx means that the program has ended.
func (l *link) run(ctx context.Context, program stream) {
	defer program.Close() //nolint:errcheck // the connection may be closed already
	defer context.AfterFunc(ctx, func() {
		// A daemon may have been given the connection, and a server may have stopped reading.
		_, _ = program.SetDeadline(time.Now().Add(lastBytes)), l.server.SetWriteDeadline(time.Now().Add(lastBytes))
	})()
	var back sync.WaitGroup
	back.Go(func() { l.answers(program) })
	l.requests(program)
	defer context.AfterFunc(ctx, func() { _ = l.server.Close() })()
	back.Wait()
}

// requests copies the program's bytes, and the way in which they end.
func (l *link) requests(program stream) {
	from := bufio.NewReaderSize(program, bufferSize)
	for {
		_, err := from.Peek(1)
		if err == nil && l.fault.CompareAndSwap(refuseNext, none) {
			if err = refuse(from, program); err == nil {
				continue
			}
		}
		switch {
		case errors.Is(err, io.EOF), errors.Is(err, net.ErrClosed):
			_ = l.server.CloseWrite() // fails if the server has gone
			return
		case err != nil:
			reset(l.server)
			return
		}
		l.fault.CompareAndSwap(loseNext, losing)
		b, _ := from.Peek(from.Buffered())
		if l.tamper != nil && l.tamper(b) {
			l.fault.Store(losing)
		}
		l.http2.request(b, l.fault.Load() == losing)
		passed := l.swaps.Request(b)
		if passed == nil {
			l.detach(program)
			return
		}
		if _, err := l.server.Write(passed); err != nil {
			return // answers passes on the server's last bytes and its end
		}
		_, _ = from.Discard(len(b))
	}
}

// interim matches the HTTP responses that precede the answer to a request.
var interim = regexp.MustCompile(`^(HTTP/1\.[01] 10[023]\b.*\r\n(.+\r\n)*\r\n)+`)

// answers copies the server's bytes, and the way in which they end.
func (l *link) answers(program stream) {
	b := make([]byte, bufferSize)
	for {
		n, err := l.server.Read(b)
		switch {
		case l.detached.Load():
			return
		case errors.Is(err, io.EOF):
			_ = program.CloseWrite() // fails if the program has gone
			return
		case err != nil:
			reset(program)
			return
		}
		passes := n
		if before, isHTTP2 := l.http2.answer(b[:n]); isHTTP2 {
			passes = before
		} else if l.fault.Load() == losing {
			passes = len(interim.Find(b[:n]))
		}
		if _, err := program.Write(l.swaps.Reply(b[:passes])); err != nil {
			return // requests passes on the program's last bytes and its end
		}
		if passes < n {
			l.drop(b)
			reset(program)
			return
		}
	}
}

// drop reads the rest of an answer. The first bytes may belong to an earlier request of a pipeline.
func (l *link) drop(b []byte) {
	for start := time.Now(); time.Since(start) < longestAnswer; {
		_ = l.server.SetReadDeadline(time.Now().Add(silence))
		n, err := l.server.Read(b)
		l.http2.answer(b[:n])
		if waits := errors.Is(err, os.ErrDeadlineExceeded) && l.http2.working(); err != nil && !waits {
			return
		}
	}
}

// refuse reads a whole HTTP request and answers as a load balancer without a server does.
func refuse(from *bufio.Reader, program stream) error {
	request, err := http.ReadRequest(from)
	if err != nil {
		return err
	}
	if strings.EqualFold(request.Header.Get("Expect"), "100-continue") {
		_, _ = io.WriteString(program, "HTTP/1.1 100 Continue\r\n\r\n") // the next read notices an error
	}
	if _, err := io.Copy(io.Discard, request.Body); err != nil {
		return err
	}
	const text = "Service Unavailable\n"
	answer := http.Response{StatusCode: http.StatusServiceUnavailable, ProtoMajor: 1, ProtoMinor: 1, Request: request,
		Close: request.Close, Header: http.Header{"Content-Type": {"text/plain"}},
		ContentLength: int64(len(text)), Body: io.NopCloser(strings.NewReader(text))}
	if err := answer.Write(program); err != nil || !request.Close {
		return err
	}
	return program.CloseWrite()
}

// reset breaks a connection. The peer of a TCP connection gets ECONNRESET.
func reset(c stream) {
	if tcp, ok := c.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0)
	}
	_ = c.Close()
}
