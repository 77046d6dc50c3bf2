package mock

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/internal/freeport"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/wire"
)

const (
	tlsHandshake = 0x16     // the first byte of a connection with TLS
	mostBody     = 16 << 20 // bytes
)

// Fault says what goes wrong with a request.
type Fault int

// The faults of a request.
const (
	None        Fault = iota
	Reset             // the request is not carried out, and the connection breaks
	LoseAnswer        // the request is carried out, and the connection breaks
	Unavailable       // the request is not carried out, and gets a 503; a mail gets a 451
	Refused           // the HTTP request is not carried out, and gets a 400
	Ignored           // the request is not carried out, and is never answered
)

// Server serves a Service for one instance of a program, with or without TLS.
type Server struct {
	Service
	Answer    []byte
	Mappings  *Mappings  // replace Answer; may be nil
	Missed    func(Miss) // may be nil
	Book      *Book
	Keys      moment.Keys
	Skipped   func() time.Duration // how far the program's timers are ahead; may be nil
	Certifier wire.Certifier
	// Before is called before a request is carried out. data is the request in plain HTTP or SMTP.
	Before func(m moment.Moment, data []byte) Fault
	// After is called when such a request has had its answer, or has lost its connection. It may be nil.
	After func(m moment.Moment)

	ignored   atomic.Int32            // connections
	listeners map[string]net.Listener // by scheme
	stop      context.CancelFunc
	tasks     sync.WaitGroup
}

// Listen opens the server on 127.0.0.1. The caller must call Close.
func (s *Server) Listen(ctx context.Context) error {
	ctx, s.stop = context.WithCancel(ctx)
	s.listeners = map[string]net.Listener{}
	for _, scheme := range []string{schemeHTTP, schemeSMTP, schemeSMTPS} {
		ln, err := freeport.Listen(ctx)
		if err != nil {
			s.Close()
			return fmt.Errorf("open the mock of %s: %w", s.Service, err)
		}
		if s.listeners[scheme] = ln; scheme != schemeHTTP {
			s.tasks.Go(func() { s.serveMail(ctx, ln, scheme == schemeSMTPS) })
			continue
		}
		s.tasks.Go(func() {
			for conn, err := ln.Accept(); err == nil; conn, err = ln.Accept() {
				s.tasks.Go(func() { s.serve(ctx, conn) })
			}
		})
	}
	return nil
}

// Address returns the address that stands for the service's own port. If it has none, use AddressFor.
func (s *Server) Address() netip.AddrPort { return s.AddressFor(s.Port) }

// AddressFor returns the address on which the server speaks the protocol of one of the service's ports.
func (s *Server) AddressFor(port uint16) netip.AddrPort {
	return s.listeners[s.schemeAt(port)].Addr().(*net.TCPAddr).AddrPort()
}

// Listens reports whether an address is one of the server's.
func (s *Server) Listens(address string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(s.listeners)), func(ln net.Listener) bool { return ln.Addr().String() == address })
}

// Close ends all connections.
func (s *Server) Close() {
	for _, ln := range s.listeners {
		ln.Close() //nolint:errcheck // nothing is written to a listener
	}
	s.stop()
	s.tasks.Wait()
}

func (s *Server) serve(ctx context.Context, conn net.Conn) {
	defer conn.Close() //nolint:errcheck // the program notices a missing answer
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	plain, err := wire.Decrypted(conn, s.Certifier, "http/1.1")
	if err != nil {
		return
	}
	for in := bufio.NewReader(plain); ; {
		req, err := http.ReadRequest(in)
		if err != nil || !s.exchange(ctx, req, plain) {
			return
		}
	}
}

// exchange handles a request, and reports whether the connection stays open.
func (s *Server) exchange(ctx context.Context, req *http.Request, out io.ReadWriter) bool {
	if req.Header.Get("Expect") != "" {
		_, _ = io.WriteString(out, "HTTP/1.1 100 Continue\r\n\r\n") // a failure ends the body too
	}
	body, err := io.ReadAll(io.LimitReader(req.Body, mostBody+1))
	if err != nil || len(body) > mostBody {
		return false
	}
	body, line := wire.Unzipped(body), req.Method+" "+req.URL.EscapedPath()
	data := plainText(req, body)
	reads := req.Method == http.MethodGet || req.Method == http.MethodHead || req.Method == http.MethodOptions
	at := moment.Moment{Verb: moment.Send, Target: Prefix + s.String(), Text: line}
	fault := s.Before(at, data)
	answer, delay := s.answer(req)
	if fault == Ignored {
		s.ignore(out)
		return false
	}
	defer s.answered(at)
	switch {
	case fault == Refused:
		answer = answerOf(req, http.StatusBadRequest, []byte(operation.Refusal))
	case fault == Unavailable:
		answer = answerOf(req, http.StatusServiceUnavailable, []byte("{}"))
	case reads, fault == Reset, answer.StatusCode >= http.StatusBadRequest: // nothing is carried out
	default:
		head, _ := s.Keys.RequestOf(data)
		if !s.Book.add(entry{s.String(), req.Method + " " + req.URL.RequestURI(), head.Key, string(body), req.Header}) {
			answer = reusedKey(req)
		}
	}
	if fault == Reset || fault == LoseAnswer {
		return false
	}
	s.pause(ctx, delay)
	return answer.Write(out) == nil && !req.Close
}

// pause returns when some time has passed for the program, whether it is real or skipped.
func (s *Server) pause(ctx context.Context, d time.Duration) {
	const step = 5 * time.Millisecond
	now := func() time.Time {
		if s.Skipped == nil {
			return time.Now()
		}
		return time.Now().Add(s.Skipped())
	}
	for end := now().Add(d); ctx.Err() == nil && now().Before(end); {
		time.Sleep(step)
	}
}

func (s *Server) answered(request moment.Moment) {
	if s.After != nil {
		s.After(request)
	}
}

// ignore returns when the program has hung up.
func (s *Server) ignore(conn io.Reader) {
	s.ignored.Add(1)
	defer s.ignored.Add(-1)
	_, _ = io.Copy(io.Discard, conn)
}

// Ignores reports whether the program still holds a connection on which no answer will come.
func (s *Server) Ignores() bool { return s.ignored.Load() > 0 }

func plainText(req *http.Request, body []byte) []byte {
	var b bytes.Buffer
	req.Header.Set("Content-Length", fmt.Sprint(len(body)))
	fmt.Fprintf(&b, "%s %s HTTP/1.1\r\n", req.Method, req.URL.RequestURI())
	_ = req.Header.Write(&b) // a buffer takes everything
	b.WriteString("\r\n")
	return append(b.Bytes(), body...)
}

// changedBody is in both the status line and the body, because a client's error may quote either.
const changedBody = "idempotency key reused with another body"

func reusedKey(req *http.Request) *http.Response {
	a := answerOf(req, http.StatusBadRequest, []byte(`{"error": {"type": "idempotency_error", "message": "`+changedBody+`"}}`))
	a.Status = changedBody
	return a
}

func answerOf(req *http.Request, status int, body []byte) *http.Response {
	kind := "application/json"
	if !json.Valid(body) {
		kind = http.DetectContentType(body)
	}
	return &http.Response{
		StatusCode: status, ProtoMajor: 1, ProtoMinor: 1, Request: req, Close: req.Close,
		Header: http.Header{"Content-Type": {kind}}, ContentLength: int64(len(body)), Body: io.NopCloser(bytes.NewReader(body)),
	}
}
