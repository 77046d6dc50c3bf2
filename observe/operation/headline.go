package operation

import (
	"bytes"

	"github.com/mqlab/mqlab/internal/lazy"
)

// redisCommand matches the name and the first argument of a Redis command.
var redisCommand = lazy.Regexp(`^\*\d+\r\n\$\d+\r\n(\w+)\r\n(?:\$\d+\r\n([ -~]*))?`)

// httpRequest matches the method and the path of an HTTP request.
var httpRequest = lazy.Regexp(`^(GET|HEAD|POST|PUT|PATCH|DELETE) /[^\s?]*`)

// Headline returns the text of a PostgreSQL query, an HTTP request or a Redis command, but never a password.
// It looks at a single write without its connection. Released fault names come from the text, so it must not change.
func Headline(data []byte) (text string, known bool) {
	if len(data) > 5 && typedSize(data) == len(data) {
		switch data[0] {
		case 'Q':
			return string(data[5 : len(data)-1]), true
		case 'p':
			return "login", true
		}
	}
	if request := httpRequest().Find(data); request != nil {
		return string(request), true
	}
	m := redisCommand().FindSubmatch(data)
	if m == nil {
		return "", false
	}
	if bytes.EqualFold(m[1], []byte("AUTH")) {
		return "login", true
	}
	return string(m[1]) + " " + string(m[2]), true
}
