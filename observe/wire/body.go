package wire

import (
	"bytes"
	"compress/gzip"
	"io"
)

// mostUnzipped bounds the size of a decompressed body, in bytes.
const mostUnzipped = 16 << 20

// Unzipped decompresses a body that was compressed with gzip. Other bodies are returned as they are.
func Unzipped(body []byte) []byte {
	r, err := gzip.NewReader(bytes.NewReader(body))
	if err != nil {
		return body
	}
	plain, err := io.ReadAll(io.LimitReader(r, mostUnzipped))
	if err != nil {
		return body
	}
	return plain
}
