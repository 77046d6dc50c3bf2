// Package pulsar encodes and decodes Apache Pulsar's binary protocol for the driver, the
// simulated broker and the proxy.
//
// The official client's generated code for PulsarApi.proto is internal, so this package
// accesses commands by field number.
package pulsar

import (
	"encoding/binary"
	"hash/crc32"
	"io"

	"google.golang.org/protobuf/encoding/protowire"
)

const (
	// MaxMessage is the broker's default message size limit, in bytes.
	MaxMessage = 5 << 20
	// maxFrame leaves room for a command beside the largest message.
	maxFrame = MaxMessage + 64<<10
	// ChecksumMagic precedes the checksum of the remaining payload.
	ChecksumMagic = 0x0e01
)

// Frame is a command and, for Send and Message, a payload.
type Frame struct {
	Kind int
	Fields
	Payload []byte // checksum, metadata and body, unchanged
	Raw     []byte // the whole frame, unchanged
}

// Read reads a frame:
//
//	[total size][command size][command]( [magic][checksum][metadata size][metadata][body] )
func Read(r io.Reader) (Frame, error) {
	var head [8]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return Frame{}, err
	}
	total, size := binary.BigEndian.Uint32(head[:]), binary.BigEndian.Uint32(head[4:])
	badLengths := total < 4 || total > maxFrame || size > total-4
	if badLengths {
		return Frame{}, errWire
	}
	raw := append(make([]byte, 0, 4+total), head[:]...)[:4+total]
	if _, err := io.ReadFull(r, raw[8:]); err != nil {
		return Frame{}, err
	}
	base, err := Decode(raw[8 : 8+size])
	if err != nil {
		return Frame{}, err
	}
	f := Frame{Kind: int(min(base.Number(1, 0), uint64(protowire.MaxValidNumber))), Payload: raw[8+size:], Raw: raw}
	f.Fields, err = Decode(base.Blob(f.Kind))
	return f, err
}

// Append appends a frame.
func Append(out []byte, kind int, b Body, payload []byte) []byte {
	cmd := Body(nil).Number(1, uint64(kind)).Blob(kind, b)
	out = binary.BigEndian.AppendUint32(out, uint32(4+len(cmd)+len(payload)))
	out = binary.BigEndian.AppendUint32(out, uint32(len(cmd)))
	return append(append(out, cmd...), payload...)
}

// Metadata verifies a payload's checksum, if present, and decodes the metadata.
func Metadata(payload []byte) (m Fields, ok bool) {
	m, _, ok = Content(payload)
	return m, ok
}

// Content is like Metadata but also returns the body. If metadata field 11 is present,
// the body is a batch of that many messages.
func Content(payload []byte) (m Fields, body []byte, ok bool) {
	if len(payload) >= 6 && binary.BigEndian.Uint16(payload) == ChecksumMagic {
		sum := binary.BigEndian.Uint32(payload[2:])
		payload = payload[6:]
		if crc32.Checksum(payload, crc32.MakeTable(crc32.Castagnoli)) != sum {
			return Fields{}, nil, false
		}
	}
	if len(payload) < 4 {
		return Fields{}, nil, false
	}
	size := binary.BigEndian.Uint32(payload)
	if uint64(size) > uint64(len(payload)-4) {
		return Fields{}, nil, false
	}
	m, err := Decode(payload[4 : 4+size])
	return m, payload[4+size:], err == nil
}
