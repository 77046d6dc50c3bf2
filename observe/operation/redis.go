package operation

import (
	"bytes"
	"cmp"
	"errors"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

// redis follows RESP, in which a command is an array of bulk strings.
type redis struct {
	user, password, database string
	queue[string]                // the names of the commands
	elements                 int // that the current answer lacks
}

func greetsRedis(data []byte) bool {
	_, _, err := redisLength(data, '*')
	return err == nil
}

func (r *redis) next(data []byte) (size int, ops []Operation, err error) {
	words, rest, err := redisWords(data)
	if size = len(data) - len(rest); err != nil || words == nil {
		return size, nil, err
	}
	name := strings.ToUpper(words[0])
	switch r.push(name); name {
	case "SELECT":
		r.database = words[len(words)-1]
	case "AUTH", "HELLO":
		r.logIn(words)
	default:
		ops = []Operation{{Protocol: Redis, Database: cmp.Or(r.database, "0"), Text: name, Args: words[1:]}}
	}
	return size, ops, nil
}

// RedisCommands returns the words of the commands in a single write, without its connection. The last word may be cut.
func RedisCommands(data []byte) (commands [][]string) {
	for {
		words, rest, err := redisWords(data)
		if words == nil {
			return commands
		}
		commands, data = append(commands, words), rest
		if err != nil {
			return commands
		}
	}
}

// redisWords reads a command. With an error it returns the words so far, of which the last may be cut.
func redisWords(data []byte) (words []string, rest []byte, err error) {
	count, rest, err := redisLength(data, '*')
	if err != nil {
		return nil, nil, err
	}
	for range count {
		length, word, err := redisLength(rest, '$')
		if word == nil {
			return words, nil, err
		}
		words = append(words, string(word[:min(length, len(word))]))
		if err != nil || len(word) < length+len("\r\n") {
			return words, nil, cmp.Or(err, errShort)
		}
		rest = word[length+len("\r\n"):]
	}
	return words, rest, nil
}

// logIn reads AUTH [USER] PASSWORD, which may follow HELLO VERSION.
func (r *redis) logIn(words []string) {
	if len(words) >= 5 {
		words = words[2:5]
	}
	switch {
	case !strings.EqualFold(words[0], "AUTH"):
	case len(words) == 2:
		r.password = words[1]
	case len(words) == 3:
		r.user, r.password = words[1], words[2]
	}
}

// redisLength reads a line such as *3 or $5. A length beyond largestMessage comes with an error.
func redisLength(data []byte, mark byte) (n int, rest []byte, err error) {
	line, rest, whole := bytes.Cut(data, []byte("\r\n"))
	switch {
	case len(data) > 0 && data[0] != mark:
		return 0, nil, errGarbled
	case !whole:
		return 0, nil, errShort
	}
	if n, err = strconv.Atoi(string(line[1:])); err != nil || n < 0 {
		return 0, nil, errGarbled
	}
	if n > largestMessage {
		return n, rest, errGarbled
	}
	return n, rest, nil
}

var (
	redisTakes   = lazy.Regexp(`^(B?([LR]POP|[LZ]MPOP|RPOPLPUSH|LMOVE|ZPOP(MIN|MAX))|SPOP|XREADGROUP)$`)
	redisNothing = lazy.Regexp(`^([$*]-1|[*~]0|_)\r\n`)
)

// MayTake reports whether the operation may take an element out of Redis, as the request for a job does.
func (o Operation) MayTake() bool {
	return o.RunsScript() || o.Protocol == Redis && redisTakes().MatchString(o.Text)
}

// answer reads a single element, so that a long array is not parsed again with each read.
func (r *redis) answer(data []byte, facts *round) (size int, err error) {
	size, children, err := redisElement(data)
	if err != nil {
		return 0, err
	}
	if pushed := data[0] == '>'; r.elements == 0 && !pushed {
		var name string
		if name, err = r.pop(); redisNothing().Match(data[:size]) && redisTakes().MatchString(name) {
			facts.empty++
		}
		facts.answers++
		facts.filled = facts.filled || bytes.HasPrefix(data, []byte("+QUEUED"))
		if data[0] == '-' {
			facts.fail(string(bytes.TrimSpace(data[1:size])))
		}
	}
	r.elements = max(0, r.elements-1) + children
	return size, err
}

// SplitRedis is a bufio.SplitFunc for the commands or the answers on a connection.
func SplitRedis(data []byte, atEOF bool) (size int, message []byte, _ error) {
	for lacking := 1; lacking > 0; lacking-- {
		n, children, err := redisElement(data[size:])
		if mayGoOn := !atEOF || len(data) == 0; errors.Is(err, errShort) && mayGoOn {
			return 0, nil, nil
		} else if err != nil {
			return 0, nil, err
		}
		size, lacking = size+n, lacking+children
	}
	return size, data[:size], nil
}

var redisAboutItself = lazy.Regexp(`(?i)^(INFO|HELLO)$`)

// AsksAboutRedis reports whether a command asks for a description of the server, which is never the same twice.
func AsksAboutRedis(command []byte) bool {
	words, _, _ := redisWords(command) // a garbled command has no words
	return len(words) > 0 && redisAboutItself().MatchString(words[0])
}

var (
	redisSession      = lazy.Regexp(`(?i)^(INFO|HELLO|PING|AUTH|SELECT|QUIT|CLIENT (SETINFO|SETNAME|MAINT_NOTIFICATIONS))( |$)`)
	redisSubscription = lazy.Regexp(`(?i)^P?(UN)?SUBSCRIBE$`)
)

// OnlyOpensRedis reports whether a command only sets its own connection up or checks it.
func OnlyOpensRedis(command []byte) bool {
	words, _, _ := redisWords(command) // a garbled command has no words
	return redisSession().MatchString(strings.Join(words, " "))
}

// SubscribesInRedis reports whether a command begins or ends a subscription to channels.
func SubscribesInRedis(command []byte) bool {
	words, _, _ := redisWords(command) // as above
	return len(words) > 0 && redisSubscription().MatchString(words[0])
}

// redisElement returns the size of an element of RESP2 or RESP3 without its children, and their number.
func redisElement(data []byte) (size, children int, err error) {
	if size = bytes.IndexByte(data, '\n') + 1; size == 0 {
		return 0, 0, errShort
	}
	if strings.IndexByte("+-:_#,(", data[0]) >= 0 || bytes.HasPrefix(data[1:], []byte("-1\r\n")) {
		return size, 0, nil
	}
	if strings.IndexByte("$!=%*~>", data[0]) < 0 {
		return 0, 0, errGarbled
	}
	n, _, err := redisLength(data, data[0])
	switch data[0] {
	case '*', '~', '>':
		return size, n, err
	case '%':
		return size, 2 * n, err
	}
	if size += n + len("\r\n"); err == nil && size > len(data) {
		err = errShort
	}
	return size, 0, err
}
