package decrypt

import (
	"bytes"
	"encoding/binary"
	"sync"

	"github.com/mqlab/mqlab/observe/operation"
)

const (
	headerSize      = 5
	applicationData = 0x17
	largestRecord   = 16 << 10 // bytes of plain text
	// longestChunk is the size from which a write or a read may lack its end, because the tracer reads no more.
	longestChunk = 64 << 10
	// mysqlRequest is the size of the packet with which a client of MySQL asks for TLS.
	mysqlRequest = 36
)

// Stream turns the writes and the reads of a program's connection into those of a connection without TLS. A nil Stream
// changes nothing.
type Stream struct {
	keys *Keys

	mu             sync.Mutex
	clear          int    // the bytes that the client has sent before its handshake
	random         string // empty before the handshake
	session        *session
	sent, received direction
	latest, plain  []byte // the latest write
}

// Follow returns the stream for a new connection.
func (k *Keys) Follow() *Stream { return &Stream{keys: k, sent: direction{client: true}} }

// Sent returns the plain text of a write, which is empty for a part of the handshake. The same write may be repeated.
func (s *Stream) Sent(data []byte) []byte {
	if s == nil {
		return data
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case bytes.Equal(data, s.latest):
	case s.random == "":
		s.latest, s.plain = data, s.beforeHandshake(data)
	default:
		first := s.sent.next == 0
		s.latest, s.plain = data, s.sent.read(data, s.findSession())
		if isLogin := first && s.clear == mysqlRequest && len(s.plain) > 3; isLogin {
			s.plain[3] = 1 // its sequence number without the request for TLS
		}
	}
	return s.plain
}

func (s *Stream) beforeHandshake(data []byte) []byte {
	for _, at := range []int{0, mysqlRequest} {
		fits := s.clear+at <= mysqlRequest && len(data) >= at+randomEnd
		if fits && string(data[at:at+2]) == "\x16\x03" && data[at+headerSize] == 1 { // a ClientHello
			s.random, data = string(data[at+randomAt:at+randomEnd]), data[:at]
			break
		}
	}
	s.clear += len(data)
	return data
}

// Received returns the plain text of the records that a read completes.
func (s *Stream) Received(data []byte) []byte {
	if s == nil {
		return data
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.random == "" {
		return data
	}
	return s.received.read(data, s.findSession())
}

func (s *Stream) findSession() *session {
	if found, known := s.keys.sessions.Load(s.random); known {
		s.session = found.(*session)
	}
	return s.session
}

// Encrypted returns the latest write as it travels, or nil without TLS.
func (s *Stream) Encrypted() []byte {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.random == "" {
		return nil
	}
	return s.latest
}

// Substitute replaces the latest write when it arrives. That needs a request in a single record.
func (s *Stream) Substitute(with operation.Substitute) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.session == nil || with.Request == nil || recordSize(s.latest) != len(s.latest) {
		return false
	}
	s.session.swaps.Add(s.plain, with)
	return true
}

// direction reads the records of one side.
type direction struct {
	client  bool
	open    opener
	pending []byte
	next    uint64 // sequence number
	missed  bool   // some records were not seen
}

// recordSize returns the size of the record that data begins with, or 0.
func recordSize(data []byte) int {
	if len(data) < headerSize || data[0] < 0x14 || data[0] > applicationData || string(data[1:3]) != "\x03\x03" {
		return 0
	}
	return headerSize + int(binary.BigEndian.Uint16(data[3:]))
}

func (d *direction) read(data []byte, s *session) (plain []byte) {
	if d.open == nil && s != nil {
		d.open = s.opener(d.client)
	}
	for d.pending = append(d.pending, data...); len(d.pending) >= headerSize; {
		size := recordSize(d.pending)
		if size > len(d.pending) {
			break
		}
		if size > 0 && d.pending[0] == applicationData && d.open != nil {
			plain = append(plain, d.decrypt(d.pending[:size])...)
		}
		d.pending = d.pending[max(size, 1):] // the repetition of a short write begins within a record
	}
	if len(data) >= longestChunk { // by its size, the decoders know that a chunk lacks its end
		d.pending, d.missed = nil, true
		return append(plain, make([]byte, max(0, longestChunk-len(plain)))...)
	}
	return plain
}

// decrypt returns a record itself if it cannot be read, so that no write goes unnoticed.
func (d *direction) decrypt(record []byte) []byte {
	const mostMissed, mostRepeated = 4096, 8
	last := d.next
	if d.missed {
		last += mostMissed
	}
	for number := d.next; number <= last; number++ {
		if plain, ok := d.open(record, number); ok {
			d.next, d.missed = number+1, false
			return plain
		}
	}
	for back := range min(d.next, mostRepeated) {
		if _, repeated := d.open(record, d.next-1-back); repeated {
			return nil
		}
	}
	if inHandshake := d.next == 0; inHandshake {
		return nil
	}
	return record
}
