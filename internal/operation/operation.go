// Package operation decodes the bytes that a program sends to a server into operations: SQL statements with
// their parameters, commands for Redis or MongoDB, and HTTP requests.
package operation

import (
	"bytes"
	"errors"
	"slices"
)

// Protocol is the language of a connection.
type Protocol int

// The protocols. An operation of Unknown or TLS is a single write.
const (
	Unknown Protocol = iota
	TLS
	PostgreSQL
	MySQL
	Redis
	MongoDB
	HTTP
)

// Operation is a request that a server carries out. Logins and the preparation of a statement are none.
type Operation struct {
	Protocol Protocol
	Database string // empty if the connection has not named it
	// Text is an SQL statement, a command's name, or the method and the path of an HTTP request. It is
	// empty if the statement is not known.
	Text string
	// Args holds the parameters of a statement, the words after a Redis command, the collection and the
	// filters of a MongoDB command, or the query and the body of an HTTP request. Numbers are in decimal.
	// MySQL's parameters and unknown data stay in one piece.
	Args []string
}

// decoder follows a connection of a known protocol.
type decoder interface {
	// next decodes the message at the beginning of data. It returns errShort if the message is incomplete.
	next(data []byte) (size int, ops []Operation, err error)
}

var (
	errShort   = errors.New("the message is incomplete")
	errGarbled = errors.New("the data does not begin with a message")
)

// largestMessage bounds the data that a connection buffers, in bytes.
const largestMessage = 1 << 20

// Connection decodes the writes to a connection, in their order. The zero value is ready to use.
type Connection struct {
	decoder   decoder
	encrypted bool
	pending   []byte
}

// Write returns the operations that data completes. Data that cannot be decoded becomes an operation of
// Unknown, and decoding resumes with the next write.
func (c *Connection) Write(data []byte) (ops []Operation) {
	const handshake, applicationData = "\x16\x03", "\x17\x03\x03"
	if len(c.pending) == 0 && len(data) > 2 && bytes.HasPrefix(data, []byte(handshake)) && data[2] > 0 {
		c.encrypted = true
	}
	if c.encrypted {
		if bytes.Contains(data, []byte(applicationData)) {
			return []Operation{{Protocol: TLS}}
		}
		return nil
	}
	if c.decoder == nil {
		c.decoder = recognize(data)
	}
	if c.pending = append(c.pending, data...); c.decoder == nil {
		return c.Break()
	}
	for len(c.pending) > 0 {
		size, more, err := c.decoder.next(c.pending)
		switch {
		case errors.Is(err, errShort) && len(c.pending) <= largestMessage:
			return ops
		case err != nil:
			return append(ops, c.Break()...)
		}
		ops, c.pending = append(ops, more...), c.pending[size:]
	}
	c.pending = nil
	return ops
}

// Break gives up on an incomplete message, and returns it as an operation of Unknown. Call Break if a part
// of a write is missing.
func (c *Connection) Break() []Operation {
	rest := string(c.pending)
	if c.pending = nil; rest == "" {
		return nil
	}
	return []Operation{{Args: []string{rest}}}
}

// recognize returns the decoder for a connection's first write, or nil.
func recognize(data []byte) decoder {
	switch {
	case greetsPostgres(data):
		return &postgres{statements: map[string]string{}}
	case greetsMongo(data):
		return mongo{}
	case greetsMySQL(data):
		return &mysql{statements: map[uint32]string{}}
	case greetsRedis(data):
		return &redis{database: "0"}
	case greetsHTTP(data):
		return web{}
	}
	return nil
}

// framed returns a message whose size, header included, stands in its header.
func framed(data []byte, header int, sizeOf func(header []byte) int) ([]byte, error) {
	if len(data) < header {
		return nil, errShort
	}
	switch size := sizeOf(data); {
	case size < header || size > largestMessage:
		return nil, errGarbled
	case size > len(data):
		return nil, errShort
	default:
		return slices.Clip(data[:size]), nil
	}
}
