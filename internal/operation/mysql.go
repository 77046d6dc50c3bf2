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
	return len(data) >= fillerEnd && data[3] == 1 && slices.Max(data[filler:fillerEnd]) == 0
}

func (m *mysql) next(data []byte) (size int, ops []Operation, err error) {
	const header, query, prepare, execute, closes, bulk = 4, 0x03, 0x16, 0x17, 0x19, 0xfa
	packet, err := framed(data, header, func(h []byte) int { return header + int(binary.LittleEndian.Uint32(h)&0xffffff) })
	if isCommand := len(packet) > header && packet[3] == 0; !isCommand {
		return len(packet), nil, err
	}
	switch command, body := packet[header], packet[header+1:]; {
	case command == query:
		const noAttributes = "\x00\x01"
		ops = statements(Operation{Protocol: MySQL}, string(bytes.TrimPrefix(body, []byte(noAttributes))))
	case command == prepare:
		m.latest = string(body)
		m.unnumbered = append(m.unnumbered, m.latest)
	case len(body) < 4:
	case command == execute, command == bulk:
		ops = []Operation{{Protocol: MySQL, Text: m.numbered(binary.LittleEndian.Uint32(body)), Args: []string{string(body[4:])}}}
	case command == closes:
		id := binary.LittleEndian.Uint32(body)
		m.numbered(id)
		delete(m.statements, id)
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
