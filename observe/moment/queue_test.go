package moment

import (
	"fmt"
	"strings"
	"testing"
)

// resp encodes Redis commands, whose words are separated by |.
func resp(commands ...string) (data []byte) {
	for _, command := range commands {
		words := strings.Split(command, "|")
		data = fmt.Appendf(data, "*%d\r\n", len(words))
		for _, word := range words {
			data = fmt.Appendf(data, "$%d\r\n%s\r\n", len(word), word)
		}
	}
	return data
}

func TestNamesOfRequestsToAQueue(t *testing.T) {
	for want, c := range map[string]struct{ text, data string }{
		"ZREM unacked, HDEL":   {"MULTI", string(resp("MULTI", "zrem|unacked|a", "HDEL|b|a", "EXEC"))},
		"AUTH, SELECT":         {"login", string(resp("AUTH|secret", "SELECT|1"))},
		"EXISTS host:71:#":     {"EXISTS host:71:9d2ec69241ff", ""},
		"DEL job:#":            {"DEL job:39a87dee-2f27-492b-a49d-9d2ec69241ff", ""},
		"XACK orders":          {"XACK orders", string(resp("XACK|orders|billing|1-0"))},
		"POST / DeleteMessage": {"POST /", "POST / HTTP/1.1\r\nX-Amz-Target: AmazonSQS.DeleteMessage\r\n\r\n"},
		"POST /q SendMessage":  {"POST /q", "POST /q HTTP/1.1\r\n\r\nAction=SendMessage&Version=1"},
	} {
		if m := (Moment{Verb: Send, Text: c.text}).ToQueue([]byte(c.data)); m.Text != want || !m.Chore {
			t.Errorf("the moment is %+v, want the chore %q", m, want)
		}
	}
}

func TestClosingBracket(t *testing.T) {
	for data, want := range map[string]int{`{"a": {"id": 42}}`: 15, `["42"]`: 5, "{}\r\n42\r\n}": -1, "42": -1, "{7}": -1} {
		if got := ClosingBracket([]byte(data), "42"); got != want {
			t.Errorf("%q closes at %d, want %d", data, got, want)
		}
	}
}

func TestClocked(t *testing.T) {
	for data, want := range map[string]bool{
		string(resp("LPOP|pending|10")):    false,
		string(resp("SET|lock|1|NX|EX|5")): true,
		string(resp("XAUTOCLAIM|orders")):  true,
		"Q\x00\x00\x00\x0bCOMMIT\x00":      true,
	} {
		if (Moment{Verb: Send}).Clocked([]byte(data)) != want {
			t.Errorf("%q depends on a server's clock: want %t", data, want)
		}
	}
}

func TestExpires(t *testing.T) {
	for data, want := range map[string]bool{
		string(resp("SET|lock|1|NX|EX|5")):                    true,
		string(resp("SADD|seen|1")):                           false,
		"UPDATE locks SET owner = 1 WHERE until < now()":      true,
		"INSERT INTO locks VALUES (NOW() + interval '1 min')": true,
		"INSERT INTO payments VALUES (1, now())":              false,
	} {
		if Expires([]byte(data)) != want {
			t.Errorf("%q has an expiry: want %t", data, want)
		}
	}
}

func FuzzRequestsToAQueue(f *testing.F) {
	f.Add(resp("MULTI", "EVALSHA|ab|9|failed", "LMOVE", "SCRIPT|LOAD", `RPUSH|jobs|{"id": 42}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		Moment{Verb: Send}.ToQueue(data)
		Scripts(data)
		if i := ClosingBracket(data, "42"); i >= 0 && data[i] != '}' && data[i] != ']' {
			t.Errorf("%q has no bracket at %d", data, i)
		}
	})
}
