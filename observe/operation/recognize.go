package operation

import (
	"bytes"
	"slices"
	"strings"

	"golang.org/x/net/http2"

	"github.com/mqlab/mqlab/internal/lazy"
)

// recognize returns the decoder for a connection's first bytes, or nil.
func recognize(data []byte) decoder {
	switch {
	case greetsPostgres(data), queriesPostgres(data):
		return &postgres{statements: map[string]string{}}
	case greetsMongo(data):
		return &mongo{}
	case greetsMySQL(data), queriesMySQL(data):
		return &mysql{statements: map[uint32]string{}}
	case greetsRedis(data):
		return &redis{}
	case bytes.HasPrefix(data, []byte(http2.ClientPreface)):
		return &web2{requests: newDirection(), answers: newDirection()}
	case greetsHTTP(data):
		return &web{}
	case smtpGreeting().Match(data):
		return &smtp{}
	}
	return nil
}

// partialLine matches the beginning of a first line in RESP, HTTP/1 or SMTP.
var partialLine = lazy.Regexp(`^(\*\d+\r?|[A-Z]{3,7}( ((/|http)\S*( [HTP/1]*)?)?)?|(?i:[EHLO]{3,4}( \S*\r?)?))$`)

// mayGreet reports whether more bytes could turn data into the greeting of a known protocol.
func mayGreet(data []byte) bool {
	samples := []string{
		"\x00\x00\x00\x08\x00\x03\x00\x00", "\x00\x00\x00\x08\x04\xd2\x16\x2f", // PostgreSQL
		strings.Repeat("\x00", 12) + "\xdd\x07\x00\x00", // MongoDB
		"\x20\x00\x00\x01" + strings.Repeat("\x00", 28), // MySQL
		http2.ClientPreface,
	}
	return len(data) < longestChunk && partialLine().Match(data) || slices.ContainsFunc(samples, func(sample string) bool {
		return len(data) < len(sample) && recognize(append(slices.Clip(data), sample[len(data):]...)) != nil
	})
}

// greet chooses the decoder, unless the first bytes are too few. Later bytes could look like any protocol.
func (c *Connection) greet() {
	c.decoder = recognize(c.pending)
	c.greeted = c.decoder != nil || !mayGreet(c.pending)
	// Only a client of HTTP/2 may speak in the middle of the server's greeting.
	if _, duplex := c.decoder.(*web2); c.greeted && !duplex {
		c.unread = nil
	}
}
