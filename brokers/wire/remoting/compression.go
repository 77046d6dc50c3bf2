package remoting

import (
	"bytes"
	"compress/zlib"
	"io"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// Three bits of Message.Sys name the codec of a compressed body.
const (
	codecBits = 7 << 8
	codecLZ4  = 1 << 8
	codecZstd = 2 << 8
)

// decompress replaces a compressed body with the plain body.
// The message stays unchanged if the body is corrupt or expands beyond maxFrame.
func (m *Message) decompress() {
	if m.Sys&compressed == 0 {
		return
	}
	r, err := decompressor(m.Sys&codecBits, bytes.NewReader(m.Body))
	if err != nil {
		return
	}
	defer r.Close() //nolint:errcheck // ReadAll reports the same error
	if plain, err := io.ReadAll(io.LimitReader(r, maxFrame+1)); err == nil && len(plain) <= maxFrame {
		m.Body, m.Sys = plain, m.Sys&^(compressed|codecBits)
	}
}

func decompressor(codec int32, r io.Reader) (io.ReadCloser, error) {
	switch codec {
	case codecLZ4:
		return io.NopCloser(lz4.NewReader(r)), nil
	case codecZstd:
		const window = 128 << 20 // the window of the highest compression level
		d, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(window))
		if err != nil {
			return nil, err
		}
		return d.IOReadCloser(), nil
	}
	return zlib.NewReader(r)
}
