package moment

import (
	"bytes"
	"encoding/binary"
	"strconv"

	"github.com/mqlab/mqlab/internal/lazy"
)

// RedisCommands returns the words of the Redis commands in data. The last word may be cut.
func RedisCommands(data []byte) (commands [][]string) {
	number := func(mark byte) (n int, ok bool) {
		line, rest, whole := bytes.Cut(data, []byte("\r\n"))
		if !whole || len(line) == 0 || line[0] != mark {
			return 0, false
		}
		n, err := strconv.Atoi(string(line[1:]))
		data = rest
		return n, err == nil && n >= 0
	}
	for count, ok := number('*'); ok; count, ok = number('*') {
		var words []string
		for range count {
			size, ok := number('$')
			if !ok {
				break
			}
			size = min(size, len(data))
			words, data = append(words, string(data[:size])), data[min(size+len("\r\n"), len(data)):]
		}
		if words == nil {
			break
		}
		commands = append(commands, words)
	}
	return commands
}

// MongoCommand is the head of a request to MongoDB.
type MongoCommand struct{ Name, Collection, Database string }

var mongoDatabase = lazy.Regexp(`(?s)\x02\$db\x00.\x00\x00\x00([^\x00]+)\x00`)

// MongoCommandOf reads an OP_MSG at the beginning of data.
func MongoCommandOf(data []byte) (c MongoCommand, found bool) {
	const opcodeAt, opMsg, sectionsAt, sequence, text, size = 12, 2013, 20, 1, 2, 4
	if len(data) <= sectionsAt || binary.LittleEndian.Uint32(data[opcodeAt:]) != opMsg {
		return c, false
	}
	rest := data[sectionsAt:]
	for len(rest) > size && rest[0] == sequence { // documents may precede the command
		rest = rest[min(len(rest), 1+int(binary.LittleEndian.Uint32(rest[1:]))):]
	}
	if len(rest) < 1+size+1 {
		return c, false
	}
	name, value, _ := bytes.Cut(rest[1+size+1:], []byte{0})
	if c.Name = string(name); rest[1+size] == text && len(value) > size {
		collection, _, _ := bytes.Cut(value[size:], []byte{0})
		c.Collection = string(collection)
	}
	if m := mongoDatabase().FindSubmatch(rest); m != nil {
		c.Database = string(m[1])
	}
	return c, c.Name != ""
}
