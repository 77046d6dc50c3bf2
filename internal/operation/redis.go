package operation

import (
	"bytes"
	"strconv"
	"strings"
)

// redis follows RESP, in which a command is an array of bulk strings.
type redis struct{ database string }

func greetsRedis(data []byte) bool {
	_, _, err := redisLength(data, '*')
	return err == nil
}

func (r *redis) next(data []byte) (size int, ops []Operation, err error) {
	count, rest, err := redisLength(data, '*')
	var words []string
	for length := 0; err == nil && len(words) < count; {
		if length, rest, err = redisLength(rest, '$'); err == nil && len(rest) < length+len("\r\n") {
			err = errShort
		} else if err == nil {
			words, rest = append(words, string(rest[:length])), rest[length+len("\r\n"):]
		}
	}
	if size = len(data) - len(rest); err != nil || words == nil {
		return size, nil, err
	}
	switch name := strings.ToUpper(words[0]); name {
	case "SELECT":
		r.database = words[len(words)-1]
	case "AUTH", "HELLO":
	default:
		ops = []Operation{{Protocol: Redis, Database: r.database, Text: name, Args: words[1:]}}
	}
	return size, ops, nil
}

// redisLength reads a line such as *3 or $5.
func redisLength(data []byte, mark byte) (n int, rest []byte, err error) {
	line, rest, whole := bytes.Cut(data, []byte("\r\n"))
	switch {
	case len(data) > 0 && data[0] != mark:
		return 0, nil, errGarbled
	case !whole:
		return 0, nil, errShort
	}
	if n, err = strconv.Atoi(string(line[1:])); err != nil || n < 0 || n > largestMessage {
		return 0, nil, errGarbled
	}
	return n, rest, nil
}
