package remoting

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"hash/crc32"
	"net/netip"
	"strings"
)

// Message is a message in the broker's storage format
// (org.apache.rocketmq.common.message.MessageDecoder).
type Message struct {
	Topic      string
	Queue      int32
	Flag       int32
	Sys        int32
	Offset     int64 // in its queue
	Place      int64 // in the commit log
	Born       int64 // Unix milliseconds, set by the client
	BornHost   netip.AddrPort
	Stored     int64 // Unix milliseconds
	StoreHost  netip.AddrPort
	Reconsumed int32
	Properties map[string]string
	Body       []byte
}

const (
	magic     = 0xDAA320A7 // follows the message length
	longMagic = 0xDAA320AB // replaces magic if the topic length takes two bytes
)

// Encoding flags in Message.Sys.
const (
	compressed  = 1
	bornHostV6  = 1 << 4
	storeHostV6 = 1 << 5
)

// ID returns the broker's message ID, which encodes the store host and the commit log offset.
func (m *Message) ID() string {
	return strings.ToUpper(hex.EncodeToString(binary.BigEndian.AppendUint64(appendHost(nil, m.StoreHost), uint64(m.Place))))
}

// Append encodes the message for a pull response.
func (m *Message) Append(b []byte) []byte {
	be := binary.BigEndian
	start := len(b)
	props := FormatProperties(m.Properties)
	b = be.AppendUint32(b, 0) // the whole length, see below
	b = be.AppendUint32(b, magic)
	b = be.AppendUint32(b, crc32.ChecksumIEEE(m.Body))
	b = be.AppendUint32(b, uint32(m.Queue))
	b = be.AppendUint32(b, uint32(m.Flag))
	b = be.AppendUint64(b, uint64(m.Offset))
	b = be.AppendUint64(b, uint64(m.Place))
	b = be.AppendUint32(b, uint32(m.Sys))
	b = be.AppendUint64(b, uint64(m.Born))
	b = appendHost(b, m.BornHost)
	b = be.AppendUint64(b, uint64(m.Stored))
	b = appendHost(b, m.StoreHost)
	b = be.AppendUint32(b, uint32(m.Reconsumed))
	b = be.AppendUint64(b, 0) // no transaction
	b = be.AppendUint32(b, uint32(len(m.Body)))
	b = append(b, m.Body...)
	b = append(b, byte(len(m.Topic)))
	b = append(b, m.Topic...)
	b = be.AppendUint16(b, uint16(len(props)))
	b = append(b, props...)
	be.PutUint32(b[start:], uint32(len(b)-start))
	return b
}

func appendHost(b []byte, a netip.AddrPort) []byte {
	return binary.BigEndian.AppendUint32(append(b, a.Addr().AsSlice()...), uint32(a.Port()))
}

var errMessage = errors.New("invalid message length")

// Messages returns the messages in the body of a pull's answer, with bodies decompressed.
func Messages(b []byte) ([]Message, error) {
	var out []Message
	for len(b) > 0 {
		r := reader{b: b}
		size := int(r.number(4))
		if size < 4 || size > len(b) {
			return nil, errMessage
		}
		r.b, b = b[4:size], b[size:]
		m := r.message()
		if r.short {
			return nil, errMessage
		}
		out = append(out, m)
	}
	return out, nil
}

// reader consumes a byte slice. A read past the end returns the remaining bytes and sets short.
type reader struct {
	b     []byte
	short bool
}

func (r *reader) next(n int) []byte {
	if n > len(r.b) {
		r.short, n = true, len(r.b)
	}
	out := r.b[:n:n]
	r.b = r.b[n:]
	return out
}

func (r *reader) number(size int) (n uint64) {
	for _, b := range r.next(size) {
		n = n<<8 | uint64(b)
	}
	return n
}

func (r *reader) host(v6 bool) netip.AddrPort {
	size := 4
	if v6 {
		size = 16
	}
	a, _ := netip.AddrFromSlice(r.next(size))
	return netip.AddrPortFrom(a, uint16(r.number(4)))
}

// message decodes the fields after the length.
func (r *reader) message() (m Message) {
	long := r.number(4) == longMagic
	r.next(4) // checksum
	m.Queue, m.Flag = int32(r.number(4)), int32(r.number(4))
	m.Offset, m.Place = int64(r.number(8)), int64(r.number(8))
	m.Sys, m.Born = int32(r.number(4)), int64(r.number(8))
	m.BornHost = r.host(m.Sys&bornHostV6 != 0)
	m.Stored = int64(r.number(8))
	m.StoreHost = r.host(m.Sys&storeHostV6 != 0)
	m.Reconsumed = int32(r.number(4))
	r.next(8) // prepared transaction offset
	m.Body = r.next(int(r.number(4)))
	m.decompress()
	size := 1
	if long {
		size = 2
	}
	m.Topic = string(r.next(int(r.number(size))))
	m.Properties = ParseProperties(string(r.next(int(r.number(2)))))
	return m
}
