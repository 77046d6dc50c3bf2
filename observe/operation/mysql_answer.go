package operation

import (
	"encoding/binary"
	"slices"

	"github.com/mqlab/mqlab/internal/lazy"
)

// The first bytes of MySQL's answers.
const (
	mysqlOK    = 0x00
	mysqlEOF   = 0xfe
	mysqlError = 0xff
)

// answer finds the beginning of each answer by its sequence number, because the layout of rows depends on many options.
func (m *mysql) answer(data []byte, r *round) (size int, err error) {
	packet, err := framed(data, mysqlHeader, packetSize)
	if len(packet) <= mysqlHeader {
		return len(packet), err
	}
	sequence, body := packet[mysqlHeader-1], packet[mysqlHeader:]
	switch {
	case sequence == 1 && !m.wraps:
		err = m.first(body, r)
	case body[0] == mysqlEOF && len(body) >= 5 && body[2] == 0: // the end of the rows, and no step of a login
		r.status = mysqlStatus(body[3:])
	}
	m.wraps = sequence == 0 && body[0] < mysqlEOF
	return len(packet), err
}

// first reads the first packet of an answer.
func (m *mysql) first(body []byte, r *round) error {
	const errorHeader = 9 // the code and the SQL state
	if body[0] == mysqlError && len(body) > errorHeader {
		r.fail(string(body[errorHeader:]))
	}
	request, err := m.pop()
	r.status, r.answers = nil, r.answers+1
	switch {
	case err != nil:
		return err
	case request.prepares:
		return m.prepared(request.text, body)
	case body[0] == mysqlOK && len(body) > 1:
		r.status = mysqlStatus(afterInteger(afterInteger(body[1:]))) // the affected rows and the last ID
		switch {
		case !namesTable().MatchString(brief(request.text)):
		case body[1] != 0:
			r.filled = true
		case !matchedRows().Match(body):
			r.empty++
		}
	}
	return nil
}

// matchedRows matches the answer to an UPDATE that has found rows. Their triggers run even if no value differs.
var matchedRows = lazy.Regexp(`Rows matched: [1-9]`)

// prepared notes the number that the server has given to a statement.
func (m *mysql) prepared(statement string, body []byte) error {
	const size = 12
	m.unnumbered = slices.Delete(m.unnumbered, 0, min(1, len(m.unnumbered)))
	switch {
	case body[0] == mysqlOK && len(body) >= size:
		m.statements[binary.LittleEndian.Uint32(body[1:])] = statement
	case body[0] != mysqlError:
		return errGarbled
	}
	return nil
}

// afterInteger skips a length-encoded integer.
func afterInteger(data []byte) []byte {
	if len(data) == 0 {
		return nil
	}
	return data[min(len(data), 1+map[byte]int{0xfc: 2, 0xfd: 3, 0xfe: 8}[data[0]]):]
}

// mysqlStatus reads the server's flags. It returns nil if a later result may change them.
func mysqlStatus(flags []byte) *status {
	const inTransaction, autocommit, moreResults = 1, 2, 8
	if len(flags) == 0 || flags[0]&moreResults != 0 {
		return nil
	}
	return &status{inTransaction: flags[0]&inTransaction != 0, manualCommit: flags[0]&autocommit == 0}
}
