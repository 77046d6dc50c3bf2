package operation

import (
	"bytes"
	"compress/gzip"
	"io"
)

// unzipped returns the beginning of the content of gzip data. Other data stays as it is.
func unzipped(data []byte) []byte {
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return data
	}
	return beginning(r)
}

// beginning reads up to the first error, and at most largestMessage bytes.
func beginning(r io.Reader) []byte {
	data, _ := io.ReadAll(io.LimitReader(r, largestMessage))
	return data
}

// gather appends to a body until it has largestMessage bytes.
func gather(body, more []byte) []byte {
	return append(body, more[:min(len(more), largestMessage-len(body))]...)
}
