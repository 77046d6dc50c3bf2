package operation

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5/pgproto3"
)

// Failure is an error with which a server can answer, without hanging up on its client.
type Failure int

// The failures.
const (
	Deadlock Failure = iota + 1 // the server rolls the transaction back
	BadData                     // no retry can help
)

// Substitute takes the place of a client's write.
type Substitute struct {
	// Request goes to the server. If it is nil, the server gets nothing more on this connection.
	Request []byte
	// Answer replaces the server's next answer. It may be nil.
	Answer []byte
}

// Fail returns the substitute that makes an operation fail. data is the connection's latest write, ops holds its
// operations, and i is the index of the one that is to fail. The result is false if there is no such substitute.
func (c *Connection) Fail(data []byte, ops []Operation, i int, f Failure) (_ Substitute, possible bool) {
	if c.encrypted {
		return Substitute{}, false
	}
	switch d := c.decoder.(type) {
	case *web:
		return Substitute{Answer: badRequest()}, f == BadData
	case *postgres:
		if i >= 0 {
			return failInPostgres(data, ops[:i+1], f)
		}
	case *mysql:
		return d.fail(data, f)
	}
	return Substitute{}, false
}

// Refusal is the body of an HTTP answer that refuses a request for good.
const Refusal = `{"error": {"type": "invalid_request_error", "message": "refused by mqlab"}}`

func badRequest() []byte {
	const head = "HTTP/1.1 400 Bad Request\r\nContent-Type: application/json\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
	return fmt.Appendf(nil, head, len(Refusal), Refusal)
}

// failInPostgres replaces the last of some operations with a statement that raises the error, so the server
// itself aborts the transaction.
func failInPostgres(data []byte, ops []Operation, f Failure) (_ Substitute, possible bool) {
	messages := typedMessages(data)
	at := messageOf(messages, ops)
	if at < 0 {
		return Substitute{}, false
	}
	sql := "SELECT 'refused by mqlab'::integer"
	if f == Deadlock {
		sql = "DO $$BEGIN RAISE deadlock_detected USING MESSAGE = 'deadlock detected', DETAIL = 'Injected by mqlab.'; END$$"
	}
	failing, replaced := []pgproto3.FrontendMessage{&pgproto3.Query{String: sql}}, 1
	untilSync := slices.IndexFunc(messages[at:], func(m []byte) bool { return m[0] == 'S' })
	switch {
	case messages[at][0] == 'Q':
	case f == BadData: // the error comes while the statement is parsed, and the server skips to the next Sync
		failing = []pgproto3.FrontendMessage{&pgproto3.Parse{Name: "mqlab", Query: sql}}
	case untilSync < 0: // a pipeline sends its Sync later, and expects no ReadyForQuery before that
		failing = []pgproto3.FrontendMessage{&pgproto3.Parse{Query: sql}, &pgproto3.Bind{}, &pgproto3.Execute{}}
		if at > 0 && parsesUnnamed(messages[at-1]) { // the client expects the answer to only one Parse
			at, replaced = at-1, 2
		}
	default: // a query ends with ReadyForQuery, so it also stands for the Sync
		replaced += untilSync
	}
	request := slices.Concat(messages[:at]...)
	for _, m := range failing {
		var err error
		if request, err = m.Encode(request); err != nil {
			return Substitute{}, false
		}
	}
	return Substitute{Request: append(request, slices.Concat(messages[at+replaced:]...)...)}, true
}

func parsesUnnamed(message []byte) bool {
	return message[0] == 'P' && bytes.HasPrefix(message[5:], []byte{0})
}

// typedMessages splits the data of a PostgreSQL client. The result is nil unless all messages are whole.
func typedMessages(data []byte) (messages [][]byte) {
	for len(data) > 0 {
		message, err := framed(data, 5, typedSize)
		if err != nil {
			return nil
		}
		messages, data = append(messages, message), data[len(message):]
	}
	return messages
}

// messageOf returns the index of the Query or the Bind that has the last of some operations, or -1.
func messageOf(messages [][]byte, ops []Operation) int {
	last := ops[len(ops)-1]
	if !last.Prepared {
		return slices.IndexFunc(messages, func(m []byte) bool { return m[0] == 'Q' && bytes.Contains(m, []byte(last.Text)) })
	}
	binds := len(slices.DeleteFunc(slices.Clone(ops), func(o Operation) bool { return !o.Prepared }))
	return slices.IndexFunc(messages, func(m []byte) bool {
		if m[0] == 'B' {
			binds--
		}
		return binds == 0
	})
}

// fail gives the server a command with the effect of the error, and the client the error. After a deadlock,
// MySQL has rolled back the whole transaction. After bad data, the transaction stays open.
func (m *mysql) fail(data []byte, f Failure) (_ Substitute, possible bool) {
	if packet, _ := framed(data, mysqlHeader, packetSize); len(packet) != len(data) || len(m.waiting) > 1 {
		return Substitute{}, false // the next answer may belong to another command
	}
	if f == BadData {
		return Substitute{mysqlPacket(0, comPing, ""), errorPacket(1406, "22001", "Data too long for column 'mqlab' at row 1")}, true
	}
	deadlock := errorPacket(1213, "40001", "Deadlock found when trying to get lock; try restarting transaction")
	return Substitute{mysqlPacket(0, comQuery, m.attributes+"ROLLBACK"), deadlock}, true
}

func errorPacket(code uint16, state, text string) []byte {
	return mysqlPacket(1, mysqlError, string(binary.LittleEndian.AppendUint16(nil, code))+"#"+state+text)
}

func mysqlPacket(sequence, kind byte, short string) []byte {
	return append([]byte{byte(1 + len(short)), 0, 0, sequence, kind}, short...)
}
