package moment

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"strconv"
	"strings"
)

// Send is the verb of data for a server.
const Send = "send"

// Of returns the moment with the facts that its data shows.
func (m Moment) Of(data []byte) Moment {
	if m.Log = logs.MatchString(m.Target); m.Verb != Send {
		return m
	}
	const applicationData = "\x17\x03\x03" // begins a TLS record
	if bytes.HasPrefix(data, []byte(applicationData)) {
		m.Encrypted = len(data)
	}
	m.Reads = postgresReads(data) || mysqlReads(data) || redisReads(data) || mongoReads(data)
	return m
}

var (
	sqlRead = regexp.MustCompile(`(?is)^\s*(BEGIN|START TRANSACTION|ROLLBACK|SHOW\b|SELECT 1\s*;?\s*$|SELECT\b.*\bFROM\b)`)
	// sqlMayWrite matches a second statement, a target table, and a function in the place of a table.
	sqlMayWrite = regexp.MustCompile(`(?is);\s*\S|\bINTO\b|\bFROM\s+[\w."]+\(`)
	redisRead   = regexp.MustCompile(`(?i)^\*\d+\r\n\$\d+\r\n` +
		`(PING|M?GET|EXISTS|P?TTL|WATCH|HM?GET|HGETALL|HEXISTS|SISMEMBER|SMEMBERS|SCARD|ZSCORE|LLEN|LRANGE)\r\n`)
	mongoRead = regexp.MustCompile(`^(find|getMore|count|distinct|hello|isMaster|ismaster|ping)\x00`)
)

func sqlReads(query []byte) bool { return sqlRead.Match(query) && !sqlMayWrite.Match(query) }

// postgresReads reports whether all messages in data belong to queries. A statement that was
// prepared earlier is unknown.
func postgresReads(data []byte) (reads bool) {
	const header = 5 // a type and a length
	for len(data) > 0 {
		if len(data) < header {
			return false
		}
		end := 1 + int(binary.BigEndian.Uint32(data[1:]))
		if end < header || end > len(data) {
			return false
		}
		switch kind, body := data[0], data[header:end]; kind {
		case 'P':
			_, body, _ = bytes.Cut(body, []byte{0}) // the statement's name
			fallthrough
		case 'Q':
			query, _, _ := bytes.Cut(body, []byte{0})
			reads = sqlReads(query)
		}
		if !reads || !strings.ContainsRune("PQBDESH", rune(data[0])) {
			return false
		}
		data = data[end:]
	}
	return reads
}

func mysqlReads(data []byte) bool {
	const header, query, ping = 4, 0x03, 0x0e
	if len(data) <= header || int(binary.LittleEndian.Uint32(data)) != len(data)-header {
		return false
	}
	noAttributes := []byte{0, 1}
	return data[header] == ping || data[header] == query && sqlReads(bytes.TrimPrefix(data[header+1:], noAttributes))
}

func redisReads(data []byte) bool {
	pipeline := bytes.Contains(data, []byte("\r\n*"))
	return !pipeline && redisRead.Match(data)
}

func mongoReads(data []byte) bool {
	const opcodeAt, opMsg, commandAt = 12, 2013, 26
	return len(data) > commandAt && binary.LittleEndian.Uint32(data[opcodeAt:]) == opMsg &&
		mongoRead.Match(data[commandAt:])
}

// Request is the head of a plain HTTP request.
type Request struct {
	Line string // the method and the path
	Key  string // the idempotency key
	Left int    // the bytes of the body that a later call will send
}

var (
	httpLine   = regexp.MustCompile(`^(GET|HEAD|POST|PUT|PATCH|DELETE) /[^\s?]*`)
	httpLength = regexp.MustCompile(`(?im)^content-length:[ \t]*(\d+)`)
)

// RequestOf reads the head of an HTTP request at the beginning of data.
func RequestOf(data []byte) (r Request, found bool) { return Keys(nil).RequestOf(data) }

// RequestOf is the function RequestOf with further names for the idempotency key.
func (k Keys) RequestOf(data []byte) (r Request, found bool) {
	if r.Line = string(httpLine.Find(data)); r.Line == "" {
		return r, false
	}
	head, body, _ := bytes.Cut(data, []byte("\r\n\r\n"))
	r.Key = k.of(head, body)
	if length := httpLength.FindSubmatch(head); length != nil {
		all, _ := strconv.Atoi(string(length[1])) // no client sends a length that overflows
		r.Left = max(0, all-len(body))
	}
	return r, true
}

// HTTP reports whether the moment begins a plain HTTP request.
func (m Moment) HTTP() bool { return m.Verb == Send && httpLine.MatchString(m.Text) }
