package pulsar

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"encoding/binary"
	"io"
	"strings"

	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"

	"github.com/mqlab/mqlab/internal/message"
)

// maxUnpacked bounds a decompressed payload, in bytes.
const maxUnpacked = 64 << 20

// The values of CompressionType.
const (
	codecLZ4 = iota + 1
	codecZlib
	codecZstd
	codecSnappy
)

// Unpacked is one message of a payload.
type Unpacked struct {
	Body       []byte
	Labels     string // the key and the values of the properties
	Key        string
	Properties map[string]string
}

// Unpack decompresses a payload and splits a batch. A payload that cannot be decompressed, such
// as an encrypted payload, counts as one message.
func Unpack(payload []byte) (all []Unpacked) {
	m, packed, ok := Content(payload)
	if !ok {
		return nil
	}
	body, err := decompress(m.Number(8, 0), packed, min(m.Number(9, 0), maxUnpacked))
	if err != nil {
		body = packed
	}
	encrypted := m.Has(13)
	opaque := err != nil || encrypted
	if opaque || !m.Has(11) {
		return []Unpacked{unpacked(body, m.Text(6), m.Flag(17), m.Blobs[4])}
	}
	for len(body) > 4 {
		end := 4 + uint64(binary.BigEndian.Uint32(body))
		if end > uint64(len(body)) {
			break
		}
		single, err := Decode(body[4:end])
		size := single.Number(3, 0)
		if body = body[end:]; err != nil || size > uint64(len(body)) {
			break
		}
		all = append(all, unpacked(body[:size:size], single.Text(2), single.Flag(6), single.Blobs[1]))
		body = body[size:]
	}
	return all
}

func unpacked(body []byte, key string, encoded bool, properties [][]byte) Unpacked {
	if plain, err := base64.StdEncoding.DecodeString(key); encoded && err == nil {
		key = string(plain)
	}
	all, named := []string{key}, map[string]string{}
	for _, raw := range properties {
		if property, err := Decode(raw); err == nil {
			all, named[property.Text(1)] = append(all, property.Text(2)), property.Text(2)
		}
	}
	return Unpacked{body, strings.Join(all, " "), key, named}
}

// Sample returns the message of a topic.
func (u Unpacked) Sample(topic string) message.Sample {
	s := message.New(topic, []byte(u.Key), u.Body)
	s.Headers = message.FieldsOf(u.Properties)
	return s
}

func decompress(codec uint64, packed []byte, size uint64) ([]byte, error) {
	switch codec {
	case codecLZ4:
		plain := make([]byte, size)
		_, err := lz4.UncompressBlock(packed, plain)
		return plain, err
	case codecZlib:
		r, err := zlib.NewReader(bytes.NewReader(packed))
		if err != nil {
			return nil, err
		}
		plain := make([]byte, size)
		_, err = io.ReadFull(r, plain) // the Java client flushes the stream and never ends it
		return plain, err
	case codecZstd:
		r, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxUnpacked))
		if err != nil {
			return nil, err
		}
		defer r.Close()
		return r.DecodeAll(packed, nil)
	case codecSnappy:
		if n, err := snappy.DecodedLen(packed); err != nil || n > maxUnpacked {
			return nil, errWire
		}
		return snappy.Decode(nil, packed)
	}
	return packed, nil
}
