package operation

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"
)

// postgres follows https://www.postgresql.org/docs/current/protocol.html.
type postgres struct {
	user, database string
	statements     map[string]string // by name
	requests       queue[struct{}]   // each ends with a ReadyForQuery
	unsynced       bool              // an extended query lacks its Sync
	negotiating    bool              // the next answer is a single byte about encryption
}

// greetsPostgres recognizes a start-up message, or a request for encryption or for a cancellation.
func greetsPostgres(data []byte) bool {
	const version, request = "\x00\x03\x00", "\x04\xd2\x16"
	return len(data) >= 8 && string(data[:2]) == "\x00\x00" && (string(data[4:7]) == version || string(data[4:7]) == request)
}

// queriesPostgres recognizes a query on a connection whose beginning is unknown.
func queriesPostgres(data []byte) bool {
	message, err := framed(data, 5, typedSize)
	return err == nil && strings.ContainsRune("QPX", rune(message[0])) && (len(message) == 5 || bytes.IndexByte(message[5:], 0) >= 0)
}

func typedSize(header []byte) int { return 1 + int(binary.BigEndian.Uint32(header[1:])) }

func (p *postgres) next(data []byte) (size int, ops []Operation, err error) {
	if data[0] == 0 { // only the first messages have no type
		return p.start(data)
	}
	message, err := framed(data, 5, typedSize)
	if err != nil {
		return 0, nil, err
	}
	p.await(message[0])
	switch body := message[5:]; message[0] {
	case 'Q':
		var m pgproto3.Query
		err = m.Decode(body)
		ops = statements(Operation{Protocol: PostgreSQL, Database: p.database}, m.String)
	case 'P':
		var m pgproto3.Parse
		err = m.Decode(body)
		p.statements[m.Name], ops = cmp.Or(m.Query, ";"), upkeep(PostgreSQL, "prepare "+brief(m.Query))
	case 'B':
		var m pgproto3.Bind
		err = m.Decode(body)
		ops = []Operation{{
			Protocol: PostgreSQL, Database: p.database, Text: p.statements[m.PreparedStatement], Args: parameters(&m), Prepared: true,
		}}
	case 'd', 'c', 'F': // the rows and the end of a COPY, or the call of a function by its number
		ops = []Operation{{Args: []string{string(body)}}}
	case 'X':
		ops = upkeep(PostgreSQL, "the logout from PostgreSQL")
	case 'C':
		ops = upkeep(PostgreSQL, "close a statement")
		if m := new(pgproto3.Close); m.Decode(body) == nil && m.ObjectType == 'S' {
			delete(p.statements, m.Name)
		}
	}
	return len(message), ops, err
}

func (p *postgres) start(data []byte) (size int, ops []Operation, err error) {
	message, err := framed(data, 4, func(h []byte) int { return int(binary.BigEndian.Uint32(h)) })
	if err != nil {
		return 0, nil, err
	}
	var m pgproto3.StartupMessage
	if p.negotiating = m.Decode(message[4:]) != nil; !p.negotiating {
		p.user = m.Parameters["user"]
		p.database = cmp.Or(m.Parameters["database"], p.user)
		p.requests.push(struct{}{})
	}
	return len(message), upkeep(PostgreSQL, Login+"PostgreSQL"), nil
}

// await notes the answer that a kind of message asks for.
func (p *postgres) await(kind byte) {
	switch kind {
	case 'Q', 'S':
		p.unsynced = false
		p.requests.push(struct{}{})
	case 'B', 'E':
		p.unsynced = true
	}
}

func (p *postgres) idle() bool { return p.requests.idle() && !p.unsynced }

func (p *postgres) answer(data []byte, r *round) (size int, err error) {
	if p.negotiating {
		p.negotiating = false
		return 1, nil
	}
	message, err := framed(data, 5, typedSize)
	if err != nil {
		return 0, err
	}
	switch body := message[5:]; message[0] {
	case 'C':
		var m pgproto3.CommandComplete
		switch err = m.Decode(body); string(m.CommandTag) {
		case "INSERT 0 0", "UPDATE 0", "DELETE 0", "MERGE 0":
			r.empty++
		default:
			r.filled = r.filled || namesTable().Match(m.CommandTag)
		}
	case 'E':
		var m pgproto3.ErrorResponse
		err, r.doubt = m.Decode(body), true
		r.fail(m.Message)
	case 's': // a suspended portal, whose tag will count only its last rows
		r.doubt = true
	case 'Z':
		var m pgproto3.ReadyForQuery
		if err = m.Decode(body); err == nil {
			r.status = &status{inTransaction: m.TxStatus != 'I'}
			_, err = p.requests.pop()
			r.answers++
		}
	}
	return len(message), err
}

func parameters(m *pgproto3.Bind) (texts []string) {
	for i, value := range m.Parameters {
		text, formats := string(value), m.ParameterFormatCodes
		if len(formats) > 0 && formats[min(i, len(formats)-1)] == pgproto3.BinaryFormat {
			text = cmp.Or(number(value), text)
		}
		texts = append(texts, text)
	}
	return texts
}

// number returns a binary parameter in decimal, or "". Only the server knows the parameter's type, so its
// size decides. The bits of an everyday float would make an integer of 19 digits.
func number(value []byte) string {
	switch len(value) {
	case 2:
		return strconv.Itoa(int(int16(binary.BigEndian.Uint16(value))))
	case 4:
		return strconv.Itoa(int(int32(binary.BigEndian.Uint32(value))))
	case 8:
		bits := binary.BigEndian.Uint64(value)
		if f := math.Float64frombits(bits); math.Abs(f) > 1e-6 && math.Abs(f) < 1e19 {
			return strconv.FormatFloat(f, 'f', -1, 64)
		}
		return strconv.FormatInt(int64(bits), 10)
	}
	return ""
}
