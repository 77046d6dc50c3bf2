package probe

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"strconv"

	"github.com/mqlab/mqlab/internal/lazy"
)

// base64Run matches a text that is long enough to hold a number in Base64.
var base64Run = lazy.Regexp(`[A-Za-z0-9+/_-]{12,}`)

// FindEncoded is Find for data that may also have the numbers in Base64, or as integers of 32 bits.
func (m *Matcher) FindEncoded(data []byte) []string {
	const quantum, size = 4, 4 // characters of Base64, and bytes of an integer
	found := m.occurrences(data)
	for _, run := range base64Run().FindAll(data, -1) {
		run = bytes.ReplaceAll(bytes.ReplaceAll(run, []byte("-"), []byte("+")), []byte("_"), []byte("/"))
		for skip := range quantum { // a length or an escape may touch the text
			plain, _ := base64.RawStdEncoding.AppendDecode(nil, run[skip:]) // an odd end is left out
			found = append(found, m.occurrences(plain)...)
		}
	}
	for rest, inText := data, found != nil; !inText && len(rest) >= size; rest = rest[1:] {
		for _, n := range []uint32{binary.BigEndian.Uint32(rest), binary.LittleEndian.Uint32(rest)} {
			if number := strconv.FormatUint(uint64(n), 10); m.has(number) {
				found = append(found, number)
			}
		}
	}
	return distinct(found)
}
