package operation

import (
	"bytes"
	"encoding/binary"
	"strings"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// web2 follows HTTP/2 without TLS, and gRPC on top of it.
type web2 struct {
	begun             bool // the client's preface is over
	requests, answers *direction
}

func (w *web2) next(data []byte) (size int, ops []Operation, err error) {
	if !w.begun {
		w.begun = true
		return len(http2.ClientPreface), nil, nil
	}
	size, err = w.requests.next(data, w.answers, func(s *stream, body []byte) {
		path, query, _ := strings.Cut(s.path, "?")
		op := Operation{Protocol: HTTP2, Text: s.method + " " + path, Args: []string{query, string(body)}}
		if op.Name = op.Text; s.grpc {
			op.Name = strings.TrimPrefix(path[strings.LastIndexByte(path, '.')+1:], "/")
		}
		ops = append(ops, op)
	})
	return size, ops, err
}

func (w *web2) answer(data []byte, r *round) (size int, err error) {
	return w.answers.next(data, w.requests, func(_ *stream, body []byte) { r.reveal(body) })
}

func (*web2) idle() bool { return false }

// direction follows the frames of the client or of the server.
type direction struct {
	source  bytes.Reader
	framer  *http2.Framer
	headers *hpack.Decoder
	streams map[uint32]*stream
}

func newDirection() *direction {
	const initialTable = 4096 // bytes
	d := &direction{streams: map[uint32]*stream{}, headers: hpack.NewDecoder(initialTable, nil)}
	d.headers.SetAllowedMaxDynamicTableSize(largestMessage)
	d.headers.SetMaxStringLength(largestMessage)
	d.framer = http2.NewFramer(nil, &d.source)
	return d
}

// headerFrame is a HEADERS or a CONTINUATION.
type headerFrame interface {
	HeaderBlockFragment() []byte
	HeadersEnded() bool
}

// next decodes a frame, and calls complete with each body or gRPC message that the frame ends.
func (d *direction) next(data []byte, opposite *direction, complete func(*stream, []byte)) (size int, err error) {
	const header = 9
	if data, err = framed(data, header, func(h []byte) int { return header + int(binary.BigEndian.Uint32(h)>>8) }); err != nil {
		return 0, err
	}
	d.source.Reset(data)
	frame, err := d.framer.ReadFrame()
	if err != nil || len(d.streams) > mostWaiting {
		return 0, errGarbled
	}
	id, ends := frame.Header().StreamID, false
	switch f := frame.(type) {
	case headerFrame:
		ends, err = d.head(frame.Header(), f)
	case *http2.DataFrame:
		if s := d.streams[id]; s != nil {
			s.add(f.Data(), complete)
			ends = f.StreamEnded()
		}
	case *http2.RSTStreamFrame:
		delete(d.streams, id)
		delete(opposite.streams, id)
	}
	if s := d.streams[id]; ends {
		if delete(d.streams, id); s.messages == 0 {
			complete(s, unzipped(s.body))
		}
	}
	return len(data), err
}

// head decodes a part of a stream's headers or trailers, and reports whether the stream ends with it.
func (d *direction) head(h http2.FrameHeader, f headerFrame) (ends bool, err error) {
	s := d.streams[h.StreamID]
	if s == nil {
		s = new(stream)
		d.streams[h.StreamID] = s
	}
	s.ending = s.ending || h.Flags.Has(http2.FlagHeadersEndStream)
	d.headers.SetEmitFunc(s.note)
	if _, err := d.headers.Write(f.HeaderBlockFragment()); err != nil || !f.HeadersEnded() {
		return false, err
	}
	return s.ending, d.headers.Close()
}

// stream is a request or an answer that has not ended.
type stream struct {
	method, path string
	grpc         bool
	ending       bool   // after the current headers
	body         []byte // the beginning of the body, or of the current gRPC message
	received     int    // bytes of the current gRPC message
	messages     int
}

func (s *stream) note(f hpack.HeaderField) {
	switch f.Name {
	case ":method":
		s.method = f.Value
	case ":path":
		s.path = f.Value
	case "content-type":
		s.grpc = f.Value == "application/grpc" || strings.HasPrefix(f.Value, "application/grpc+")
	}
}

// grpcPrefix is the size of the compression flag and the length before a gRPC message.
const grpcPrefix = 5

func (s *stream) add(data []byte, complete func(*stream, []byte)) {
	if !s.grpc {
		s.body = gather(s.body, data)
		return
	}
	for len(data) > 0 {
		n := min(len(data), s.missing())
		if s.body, s.received, data = gather(s.body, data[:n]), s.received+n, data[n:]; s.missing() == 0 {
			complete(s, unzipped(s.body[grpcPrefix:]))
			s.body, s.received, s.messages = nil, 0, s.messages+1
		}
	}
}

// missing returns the number of bytes that the current gRPC message is known to lack.
func (s *stream) missing() int {
	if s.received < grpcPrefix {
		return grpcPrefix - s.received
	}
	return grpcPrefix + int(binary.BigEndian.Uint32(s.body[1:])) - s.received
}
