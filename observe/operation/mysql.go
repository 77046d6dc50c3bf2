package operation

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

// mysql follows the client/server protocol of MySQL and MariaDB.
type mysql struct {
	user, database string

	statements map[uint32]string // by number
	unnumbered []string          // prepared, and neither answered nor used yet
	latest     string
	attributes string // the empty list, if a list of attributes precedes the text of each query

	queue[mysqlRequest]
	wraps bool // the current answer is so long that its sequence numbers begin again
}

// mysqlRequest is a command that waits for its answer.
type mysqlRequest struct {
	prepares bool
	text     string // empty unless the command has a single statement
}

// The commands of MySQL.
const (
	comInitDB     = 0x02
	comQuery      = 0x03
	comPing       = 0x0e
	comChangeUser = 0x11
	comPrepare    = 0x16
	comExecute    = 0x17
	comClose      = 0x19
	comBulk       = 0xfa
)

const mysqlHeader = 4 // bytes; the last is the sequence number

func packetSize(header []byte) int {
	return mysqlHeader + int(binary.LittleEndian.Uint32(header)&0xffffff)
}

// greetsMySQL recognizes the login. It is the second packet of its sequence, and has zeros after its options.
func greetsMySQL(data []byte) bool {
	const filler, fillerEnd = 13, 32
	return len(data) >= fillerEnd && string(data[2:mysqlHeader]) == "\x00\x01" && slices.Max(data[filler:fillerEnd]) == 0
}

// queriesMySQL recognizes a query on a connection whose beginning is unknown.
func queriesMySQL(data []byte) bool {
	return len(data) > 4 && int(binary.LittleEndian.Uint32(data)) == len(data)-4 && data[4] == comQuery
}

func (m *mysql) next(data []byte) (size int, ops []Operation, err error) {
	packet, err := framed(data, mysqlHeader, packetSize)
	if greetsMySQL(packet) {
		m.logIn(packet)
		return len(packet), upkeep(MySQL, Login+"MySQL"), nil
	}
	if isCommand := len(packet) > mysqlHeader && packet[3] == 0; !isCommand {
		return len(packet), nil, err
	}
	switch command, body := packet[mysqlHeader], packet[mysqlHeader+1:]; {
	case command == comQuery:
		if text, found := cutAttributes(body); found {
			body, m.attributes = text, "\x00\x01"
		}
		ops = statements(Operation{Protocol: MySQL}, string(body))
	case command == comInitDB && !bytes.Contains(body, []byte{0}): // a compressed packet has zeros here
		m.database, ops = string(body), upkeep(MySQL, "USE "+string(body))
	case command == comChangeUser && len(body) > 2 && body[1]|body[2] != 0:
		m.user, m.database = mysqlAccount(body)
		ops = upkeep(MySQL, Login+"MySQL")
	case command == comPrepare:
		m.latest = string(body)
		m.unnumbered, ops = append(m.unnumbered[:min(len(m.unnumbered), mostWaiting)], m.latest), upkeep(MySQL, "prepare "+brief(m.latest))
	case len(body) < 4:
		ops = upkeep(MySQL, map[byte]string{0x01: "the logout from MySQL", comPing: "a ping to MySQL", 0x1f: "the reset of a MySQL session"}[command])
	case command == comExecute, command == comBulk:
		ops = []Operation{{Protocol: MySQL, Text: m.numbered(binary.LittleEndian.Uint32(body)), Args: []string{string(body[4:])}, Prepared: true}}
	case command == comClose:
		id := binary.LittleEndian.Uint32(body)
		m.numbered(id)
		delete(m.statements, id)
		ops = upkeep(MySQL, "close a statement")
	default: // a compressed packet, say
		ops = []Operation{{Args: []string{string(body)}}}
	}
	m.place(ops)
	m.await(packet[mysqlHeader], ops)
	return len(packet), ops, nil
}

// logIn reads a handshake response. A request for TLS ends before the user.
func (m *mysql) logIn(packet []byte) {
	const userAt, withDatabase = 36, 8
	m.user, m.database = mysqlAccount(packet[min(len(packet), userAt):])
	if packet[mysqlHeader]&withDatabase == 0 {
		m.database = ""
	}
}

// mysqlAccount reads a user, skips the proof of the password, and reads a database.
func mysqlAccount(data []byte) (user, database string) {
	name, rest, _ := bytes.Cut(data, []byte{0})
	rest, _ = afterString(rest) // nil if the data ends here
	database, _, _ = strings.Cut(string(rest), "\x00")
	return string(name), database
}

var mysqlUse = lazy.Regexp("(?i)^\\s*USE\\b\\s*`?(.+?)`?\\s*$")

// place gives each statement the default database under which it runs.
func (m *mysql) place(ops []Operation) {
	for i := range ops {
		if use := mysqlUse().FindStringSubmatch(ops[i].Code()); use != nil {
			m.database = use[1]
		}
		ops[i].Schema = m.database
	}
}

// await notes the answer that a command asks for.
func (m *mysql) await(command byte, ops []Operation) {
	switch {
	case command == comClose:
	case command == comPrepare:
		m.push(mysqlRequest{prepares: true, text: m.latest})
	case len(ops) == 1:
		m.push(mysqlRequest{text: ops[0].Text})
	default:
		m.push(mysqlRequest{})
	}
}

// numbered returns a prepared statement. If the answer with its number has not been read, a new number is
// matched only if a single statement is waiting for one.
func (m *mysql) numbered(id uint32) string {
	if id == math.MaxUint32 { // MariaDB's way to execute without waiting for the answer
		return m.latest
	}
	if _, known := m.statements[id]; !known && len(m.unnumbered) > 0 {
		if m.statements[id] = ""; len(m.unnumbered) == 1 {
			m.statements[id] = m.unnumbered[0]
		}
		m.unnumbered = make([]string, len(m.unnumbered)-1)
	}
	return m.statements[id]
}
