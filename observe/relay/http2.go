package relay

import (
	"bytes"
	"slices"
	"sync"

	"golang.org/x/net/http2"
)

// multiplex finds the answer to a request on a connection of HTTP/2. The server's next bytes may be a ping or
// belong to another stream, and a connection that broke then would cancel the request.
type multiplex struct {
	mu              sync.Mutex
	preface         int  // bytes of the client's preface so far
	other           bool // the connection has another protocol
	client, server  frames
	doomed          []uint32 // the streams that lose their answer
	begun, answered bool     // that answer
}

// request follows the program's bytes.
func (m *multiplex) request(data []byte, loses bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	n := min(len(data), len(http2.ClientPreface)-m.preface)
	if m.other = m.other || string(data[:n]) != http2.ClientPreface[m.preface:][:n]; m.other {
		return
	}
	m.preface += n
	loses = loses && m.doomed == nil // the answer to a later request must not end the connection sooner
	if loses && m.client.left > 0 {  // the data ends a frame of an earlier write
		m.doom(m.client.current)
	}
	m.client.scan(data[n:], func(h http2.FrameHeader, _ int) {
		if loses {
			m.doom(h)
		}
	})
}

func (m *multiplex) doom(h http2.FrameHeader) {
	if h.Type == http2.FrameHeaders || h.Type == http2.FrameData {
		m.doomed = append(m.doomed, h.StreamID)
	}
}

// answer follows the server's bytes, and returns how many of them precede the lost answer.
func (m *multiplex) answer(data []byte) (passes int, isHTTP2 bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.other {
		return 0, false
	}
	passes = len(data)
	m.server.scan(data, func(h http2.FrameHeader, at int) {
		if h.Type != http2.FrameWindowUpdate && slices.Contains(m.doomed, h.StreamID) {
			passes, m.begun = min(passes, at), true
			m.answered = m.answered || h.Type != http2.FrameHeaders || h.Flags.Has(http2.FlagHeadersEndStream)
		}
	})
	return passes, m.preface == len(http2.ClientPreface)
}

// working reports whether the server has sent only the headers of the lost answer.
func (m *multiplex) working() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.begun && !m.answered
}

// frames finds the frame headers in one direction of a connection.
type frames struct {
	header  []byte // incomplete
	current http2.FrameHeader
	left    int // bytes of the current frame
}

// scan calls found for each header that ends in data. at is the header's first position in data.
func (f *frames) scan(data []byte, found func(h http2.FrameHeader, at int)) {
	const headerSize = 9
	for at, n := 0, 0; at < len(data); at += n {
		if n = min(f.left, len(data)-at); n > 0 {
			f.left -= n
			continue
		}
		n = min(headerSize-len(f.header), len(data)-at)
		f.header = append(f.header, data[at:at+n]...)
		if h, err := http2.ReadFrameHeader(bytes.NewReader(f.header)); err == nil {
			f.header, f.current, f.left = f.header[:0], h, int(h.Length)
			found(h, at)
		}
	}
}
