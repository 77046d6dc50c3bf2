package dbserver

import (
	"cmp"
	"io"
	"regexp"
	"sync"
)

// Redis returns the command of a Redis that saves into dir only when it is asked to. The options must say where it listens.
func Redis(program, dir string, options ...string) []string {
	return append([]string{program, "--dir", dir, "--save", ""}, options...)
}

// Redis cannot be told to accept both any password and none: without a password of its own it refuses AUTH,
// unless the client names the user "default". A client that logs in therefore gets a relay that names that user.

// RedisLogin matches AUTH, and the option AUTH of HELLO. The group is the part of HELLO before the option.
var RedisLogin = sync.OnceValue(func() *regexp.Regexp {
	const word = `(?:\$\d+\r\n[^\r]*\r\n)`
	return regexp.MustCompile(`(?i)^(?:\*[23]\r\n|(\*\d\r\n\$5\r\nHELLO\r\n` + word + `))\$4\r\nAUTH\r\n` + word + `{1,2}`)
})

// DefaultLogin is a connection to Redis on which every login is that of the default user.
type DefaultLogin struct{ io.Writer }

func (w DefaultLogin) Write(data []byte) (int, error) {
	changed := data
	if m := RedisLogin().FindSubmatch(data); m != nil {
		changed = append([]byte(cmp.Or(string(m[1]), "*3\r\n")+"$4\r\nAUTH\r\n$7\r\ndefault\r\n$1\r\nx\r\n"), data[len(m[0]):]...)
	}
	_, err := w.Writer.Write(changed)
	return len(data), err
}
