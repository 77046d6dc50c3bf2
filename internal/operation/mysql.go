package operation

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
)

// mysql follows the client/server protocol of MySQL and MariaDB.
type mysql struct {
	statements map[uint32]string // by number
	unnumbered []string          // prepared, and not used yet
	latest     string
}

// greetsMySQL recognizes the login. It is the second packet of its sequence, and has zeros after its options.
func greetsMySQL(data []byte) bool {
	const filler, fillerEnd = 13, 32
	return len(data) >= fillerEnd && int(binary.LittleEndian.Uint32(data)) == 1<<24+len(data)-4 && slices.Max(data[filler:fillerEnd]) == 0
}

// queriesMySQL recognizes a query on a connection whose beginning is unknown.
func queriesMySQL(data []byte) bool {
	return len(data) > 4 && int(binary.LittleEndian.Uint32(data)) == len(data)-4 && data[4] == 0x03
}

func (m *mysql) next(data []byte) (size int, ops []Operation, err error) {
	const header, query, prepare, execute, closes, bulk = 4, 0x03, 0x16, 0x17, 0x19, 0xfa
	packet, err := framed(data, header, func(h []byte) int { return header + int(binary.LittleEndian.Uint32(h)&0xffffff) })
	if greetsMySQL(packet) {
		return len(packet), upkeep(MySQL, Login+"MySQL"), nil
	}
	if isCommand := len(packet) > header && packet[3] == 0; !isCommand {
		return len(packet), nil, err
	}
	switch command, body := packet[header], packet[header+1:]; {
	case command == query:
		const noAttributes = "\x00\x01"
		ops = statements(Operation{Protocol: MySQL}, string(bytes.TrimPrefix(body, []byte(noAttributes))))
	case command == prepare:
		m.latest = string(body)
		m.unnumbered, ops = append(m.unnumbered, m.latest), upkeep(MySQL, "prepare "+brief(m.latest))
	case len(body) < 4:
		ops = upkeep(MySQL, map[byte]string{0x01: "the logout from MySQL", 0x0e: "a ping to MySQL", 0x1f: "the reset of a MySQL session"}[command])
	case command == execute, command == bulk:
		ops = []Operation{{Protocol: MySQL, Text: m.numbered(binary.LittleEndian.Uint32(body)), Args: []string{string(body[4:])}, Prepared: true}}
	case command == closes:
		id := binary.LittleEndian.Uint32(body)
		m.numbered(id)
		delete(m.statements, id)
		ops = upkeep(MySQL, "close a statement")
	default: // a compressed packet, say
		ops = []Operation{{Args: []string{string(body)}}}
	}
	return len(packet), ops, nil
}

// numbered returns a prepared statement. Only the server's answer has its number, so a new number is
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
