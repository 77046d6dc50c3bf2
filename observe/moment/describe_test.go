package moment

import (
	"crypto/sha1" //nolint:gosec // as in Redis
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"
)

func pgMessage(kind, body string) string {
	if kind == "P" {
		body += "\x00\x00" // no types
	}
	return string(binary.BigEndian.AppendUint32([]byte(kind), uint32(len(body)+4))) + body
}

func mysqlPacket(body string) string {
	return string(binary.LittleEndian.AppendUint32(nil, uint32(len(body)))) + body
}

func mongoMessage(element string) string {
	sized := func(body string) string {
		return string(binary.LittleEndian.AppendUint32(nil, uint32(4+len(body)))) + body
	}
	return sized(string(make([]byte, 8)) + "\xdd\x07" + string(make([]byte, 7)) + sized(element+"\x00"))
}

func redisArray(words ...string) string {
	text := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		text += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	return text
}

// conversations holds for each connection the data, the text and the title of its requests.
func conversations() map[string][][3]string {
	const loaded, late = "--[[\n  Move job.\n]] return 1", "redis.call('hset', 1) redis.call('HSET', 2)"
	hash := func(script string) string { return fmt.Sprintf("%x", sha1.Sum([]byte(script))) } //nolint:gosec // as in Redis
	bind := func(name string) string {
		return pgMessage("B", "\x00"+name+"\x00\x00\x00\x00\x00\x00\x00") + pgMessage("E", "\x00")
	}
	return map[string][][3]string{
		"postgres": {
			{pgMessage("Q", "begin\x00"), "begin", ""},
			{pgMessage("P", "stmtcache_1f\x00-- name: Pay\ninsert into \"payments\"(a) values ($1)\x00"), "", "prepare INSERT INTO payments"},
			{bind("stmtcache_1f"), "stmtcache_1f", "INSERT INTO payments"},
			{pgMessage("P", "\x00SELECT a FROM seen FOR UPDATE\x00") + bind(""), "", "SELECT FROM seen"},
			{pgMessage("Q", "commit\x00"), "commit", "COMMIT of INSERT INTO payments"},
			{pgMessage("Q", "commit\x00"), "commit", ""},
			{pgMessage("P", "\x00BEGIN\x00") + bind("") + pgMessage("P", "\x00WITH a AS (UPDATE s.t SET b = 1) SELECT 1\x00") + bind(""), "", "UPDATE s.t SET b"},
			{bind("other"), "", "a prepared statement"},
		},
		"mysql": {
			{"\x25\x00\x00\x01\x0d\xa2\x3a\x00\xff\xff\xff\x00\x2d" + string(make([]byte, 23)) + "app\x00\x00", "", "the login to MySQL"},
			{mysqlPacket("\x0e"), "", "a ping to MySQL"},
			{mysqlPacket("\x1f"), "", "the reset of a MySQL session"},
			{mysqlPacket("\x01"), "", "the logout from MySQL"},
			{mysqlPacket("\x16UPDATE `orders` SET a = ?"), "", "prepare UPDATE orders SET a"},
			{mysqlPacket("\x17\x09\x00\x00\x00\x00"), "", "UPDATE orders SET a"},
			{mysqlPacket("\x03COMMIT"), "COMMIT", "COMMIT of UPDATE orders SET a"},
			{mysqlPacket("\x03DELETE FROM a"), "DELETE FROM a", ""},
			{mysqlPacket("\x16DELETE FROM a"), "", "prepare DELETE FROM a"},
			{mysqlPacket("\x16DELETE FROM b"), "", "prepare DELETE FROM b"},
			{mysqlPacket("\x17\x0b\x00\x00\x00\x00"), "", "a prepared statement"},
			{mysqlPacket("\x17\x0a\x00\x00\x00\x00"), "", "a prepared statement"},
			{mysqlPacket("\x17\x09\x00\x00\x00\x00"), "", "UPDATE orders SET a"},
		},
		"mongo": {
			{mongoMessage("\x02update\x00\x07\x00\x00\x00orders\x00"), "", "update orders"},
			{mongoMessage("\x10commitTransaction\x00\x01\x00\x00\x00"), "", "commitTransaction of update orders"},
		},
		"redis": {
			{redisArray("SCRIPT", "LOAD", loaded), "SCRIPT LOAD", ""},
			{redisArray("EVALSHA", hash(loaded), "0"), "", `script "Move job"`},
			{redisArray("EVALSHA", hash(late), "1", "totals"), "", "script on totals"},
			{redisArray("EVAL", late, "1", "totals"), "", "script on totals"},
			{redisArray("eval", late+" ", "0"), "", "script with HSET"},
			{redisArray("SET", "a", "b"), "SET a", ""},
		},
		"http": {{"POST /charges HTTP/1.1\r\n\r\n", "POST /charges", ""}, {"{}", "", "the body of POST /charges"}},
	}
}

func titleOf(n *Namer, m Moment, data []byte) string {
	m, _ = n.Describe(m, data)
	return m.Title
}

func TestTitles(t *testing.T) {
	var n Namer
	for connection, requests := range conversations() {
		for _, r := range requests {
			if got := titleOf(&n, Moment{Verb: Send, Connection: connection, Text: r[1], Rest: r[0] == "{}"}, []byte(r[0])); got != r[2] {
				t.Errorf("%s: %q is named %q, want %q", connection, r[0], got, r[2])
			}
		}
	}
}

func FuzzTitle(f *testing.F) {
	for _, requests := range conversations() {
		for _, r := range requests {
			for size := 1; size <= len(r[0]); size += 3 {
				f.Add([]byte(r[0][:size]))
			}
		}
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if title := titleOf(new(Namer), Moment{Verb: Send}, data); !utf8.ValidString(title) {
			t.Errorf("the title %q is no text", title)
		}
	})
}

func TestTitlesOfAPostgresSession(t *testing.T) {
	for data, want := range map[string]string{
		"\x00\x00\x00\x08\x04\xd2\x16\x2f":                  "the login to PostgreSQL",
		"\x00\x00\x00\x10\x00\x03\x00\x00user\x00a\x00\x00": "the login to PostgreSQL",
		"X\x00\x00\x00\x04":                                 "the logout from PostgreSQL",
	} {
		if got := titleOf(new(Namer), Moment{Verb: Send}, []byte(data)); got != want {
			t.Errorf("%q has the title %q, want %q", data, got, want)
		}
	}
}

func TestTelemetryIsALog(t *testing.T) {
	for data, want := range map[string]bool{
		"POST /v1/traces": true, "POST /api/42/envelope/": true, "orders.handled:1|c|#env:ci": true,
		"POST /v1/charges": false, "paid: order-7": false,
	} {
		m := Moment{Verb: Send, Text: data}
		m.Datagram = !m.HTTP()
		if m, _ = new(Namer).Describe(m, []byte(data)); m.Log != want {
			t.Errorf("%q is a log: %t", data, m.Log)
		}
	}
}

func TestALockIsSeenInTheWholeQuery(t *testing.T) {
	long := "SELECT " + strings.Repeat("cents, ", 100) + "id FROM credit "
	for query, want := range map[string]bool{
		long + "FOR UPDATE": true, long + "for\nno key update": true, long: false, long + "WHERE note = 'for update'": false,
	} {
		m, _ := new(Namer).Describe(Moment{Verb: Send, Text: query[:40]}, []byte(pgMessage("Q", query+"\x00")))
		if m.Locks() != want {
			t.Errorf("...%s: got %t", query[len(long):], m.Locks())
		}
	}
}

func TestPrintableCiphertextIsNoText(t *testing.T) {
	describe := func(text string) Moment {
		m, _ := new(Namer).Describe(Moment{Verb: Send, Target: "db", Text: text}, []byte("\x17\x03\x03\x00\x08h]%lZ#O$"))
		return m
	}
	if got, want := describe("h]%lZ#O$").Aim(), describe("").Aim(); got != want {
		t.Errorf("a fault aims at %q, want %q as for any encrypted request", got, want)
	}
}
