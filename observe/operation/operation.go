// Package operation decodes the bytes that a program sends to a server into operations: SQL statements with
// their parameters, commands for Redis or MongoDB, HTTP requests and mails. It also tells which of them change data.
package operation

import (
	"bytes"
	"errors"
	"slices"

	"github.com/mqlab/mqlab/internal/lazy"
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
	SMTP
	HTTP2
)

// Operation is a request to a server.
type Operation struct {
	Protocol Protocol
	Database string // empty if the connection has not named it
	// Schema is the default database of a MySQL connection. Database stays empty there, because a statement may change any.
	Schema string
	// Text is an SQL statement, a command's name, or the method and the path of an HTTP request. It is
	// empty if the statement is not known.
	Text string
	// Args holds the parameters of a statement, the words after a Redis command, the collection and the
	// filters of a MongoDB command, or the query and the body of an HTTP request. Numbers are in decimal.
	// MySQL's parameters and unknown data stay in one piece. A mail has its raw lines and its MailText.
	Args []string

	Effect Effect
	// Name stays the same from message to message, as in "INSERT INTO payments". It is empty for Redis and HTTP/1.
	Name          string
	Prepared      bool // the statement has travelled apart from its execution
	InTransaction bool // the change waits for a commit
	// Transaction identifies a transaction of MongoDB, which may span several connections.
	Transaction string
	Unchanged   bool // a Commit of statements for which the server has reported no changed row
	// Continues is set on a write of TLS or of an unknown protocol that follows another write without an answer
	// between them. A one-way stream, whose server has never answered, has no such writes.
	Continues bool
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

// longestChunk is the size from which a write or a read may lack its end, because the tracer reads no more.
const longestChunk = 64 << 10

// Connection decodes the writes and the reads of a connection, in their order. The zero value is ready to use.
type Connection struct {
	decoder     decoder
	greeted     bool
	encrypted   bool
	outOfStep   bool   // answers cannot be matched with their requests
	pending     []byte // the client's incomplete message
	unread      []byte // the server's incomplete message
	round       round
	turns       turns
	transaction transaction
}

// Write returns the operations that data completes. Data that cannot be decoded becomes an operation of
// Unknown, and decoding resumes with the next write.
func (c *Connection) Write(data []byte) []Operation {
	ops := c.decode(data)
	if len(data) >= longestChunk {
		ops = append(ops, c.giveUp()...)
	}
	for i := range ops {
		o := &ops[i]
		if c.expect(o); o.Effect == Change && (c.encrypted || c.decoder == nil) {
			o.Continues = c.turns.send(o.Protocol)
		}
	}
	return ops
}

// InTransaction reports whether a transaction is open.
func (c *Connection) InTransaction() bool { return c.transaction.open }

// HasStaged reports whether a statement of Answer.Staged still waits for its commit.
func (c *Connection) HasStaged() bool { return c.transaction.staged }

// Transaction returns Operation.Transaction for the latest request.
func (c *Connection) Transaction() string { return c.transaction.id }

// Incomplete reports whether the latest write has ended in the middle of a message.
func (c *Connection) Incomplete() bool { return len(c.pending) > 0 }

// Unfinished returns the beginning of a request to a database whose end has not been written yet, or nil.
func (c *Connection) Unfinished() []byte {
	switch c.decoder.(type) {
	case *postgres, *mysql, *redis, *mongo:
		return slices.Clip(c.pending)
	}
	return nil
}

var handshake = lazy.Regexp(`^\x16\x03[\x01-\x03]`)

func (c *Connection) decode(data []byte) (ops []Operation) {
	shakes := len(c.pending) == 0 && handshake().Match(data)
	if c.encrypted = c.encrypted || shakes; shakes && !bytes.Contains(data, []byte("\x17\x03\x03")) { // no application data
		return upkeep(TLS, "")
	} else if c.encrypted {
		return []Operation{{Protocol: TLS}}
	}
	if c.pending = append(c.pending, data...); !c.greeted {
		c.greet()
	}
	switch {
	case !c.greeted:
		return nil
	case c.decoder == nil:
		return c.giveUp()
	}
	for len(c.pending) > 0 {
		size, more, err := c.decoder.next(c.pending)
		switch {
		case errors.Is(err, errShort) && len(c.pending) <= largestMessage:
			return ops
		case err != nil:
			return append(ops, c.giveUp()...)
		}
		ops, c.pending = append(ops, more...), c.pending[size:]
	}
	c.pending = nil
	return ops
}

// giveUp returns an incomplete message as an operation of Unknown.
func (c *Connection) giveUp() []Operation {
	c.loseStep()
	if _, stateful := c.decoder.(*web2); stateful { // later headers refer to the missing ones
		c.decoder = nil
	}
	rest := string(c.pending)
	if c.pending = nil; rest == "" {
		return nil
	}
	return []Operation{{Args: []string{rest}}}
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
