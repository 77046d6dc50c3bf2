// Package amqp encodes and decodes AMQP 0-9-1 frames, methods and content. The codec has
// no connection state and handles both directions, for servers and proxies.
//
// https://www.rabbitmq.com/resources/specs/amqp0-9-1.extended.xml
package amqp

import (
	"bufio"
	"encoding/binary"
	"io"
)

// Greeting is the protocol header that a client sends first. A server that speaks another
// version responds with its own header and disconnects.
const Greeting = "AMQP\x00\x00\x09\x01"

// The kinds of frames.
const (
	FrameMethod    = 1
	FrameHeader    = 2
	FrameBody      = 3
	FrameHeartbeat = 8
)

// Frame sizes in octets, including header and end marker.
const (
	MinFrame = 4096      // the limit until the two sides have agreed on another
	MaxFrame = 128 << 10 // RabbitMQ's default

	frameHead     = 7
	frameOverhead = frameHead + 1
	frameEnd      = 0xCE
)

// Frame is an AMQP frame. Its slices are valid until the next read.
type Frame struct {
	Kind    byte
	Channel uint16
	Payload []byte
	Raw     []byte // the whole frame, unchanged
}

// Reader reads frames without copying them.
type Reader struct {
	Max int // the largest frame, in octets

	r    *bufio.Reader
	held int // octets returned but still buffered
}

// NewReader returns a Reader limited to MinFrame. Raise Max after connection.tune-ok.
func NewReader(r io.Reader) *Reader {
	return &Reader{r: bufio.NewReaderSize(r, MaxFrame+frameOverhead), Max: MinFrame}
}

// Greeting reads len(Greeting) octets for the caller to check.
func (r *Reader) Greeting() ([]byte, error) { return r.hold(len(Greeting)) }

// Next reads a frame. After an *Error the frame boundary is unknown, so the stream is unusable.
func (r *Reader) Next() (Frame, error) {
	head, err := r.hold(frameHead)
	if err != nil {
		return Frame{}, err
	}
	r.held = 0 // keep the header buffered for the next hold
	f := Frame{Kind: head[0], Channel: binary.BigEndian.Uint16(head[1:])}
	size := binary.BigEndian.Uint32(head[3:])
	if int64(size) > int64(r.Max) { // eight octets too many are tolerated, as on RabbitMQ
		return f, Errorf(FrameError, "type %d, all octets = <<>>: {frame_too_large,%d,%d}", f.Kind, size, r.Max-frameOverhead)
	}
	if f.Raw, err = r.hold(int(size) + frameOverhead); err != nil {
		return f, err
	}
	if end := f.Raw[len(f.Raw)-1]; end != frameEnd {
		r.held = 0
		return f, Errorf(FrameError, "type %d: {invalid_frame_end_marker,%d}", f.Kind, end)
	}
	f.Payload = f.Raw[frameHead : len(f.Raw)-1]
	return f, nil
}

// hold returns the next n octets, which stay valid until the next call.
func (r *Reader) hold(n int) ([]byte, error) {
	_, _ = r.r.Discard(r.held) // discarding buffered octets cannot fail
	r.held = 0
	if n > r.r.Size() {
		r.r = bufio.NewReaderSize(r.r, n)
	}
	b, err := r.r.Peek(n)
	if err == nil {
		r.held = n
	}
	return b, err
}

// AppendFrame adds a frame.
func AppendFrame(b []byte, kind byte, channel uint16, payload []byte) []byte {
	b = binary.BigEndian.AppendUint16(append(b, kind), channel)
	return append(appendLong(b, payload), frameEnd)
}
