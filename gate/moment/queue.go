package moment

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// Receive is the verb of data from a server.
const Receive = "receive"

var awsOperation = lazy(`(?im)^x-amz-target:[ \t]*\w+\.(\w+)|(?:[?&]|\r\n\r\n)Action=(\w+)`)

var longWord = lazy(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[a-z0-9]{12,}`)

// ToQueue returns a request to the server of a job queue. Its title becomes its text, because all
// scripts look alike, and so do all prepared statements and all operations of an AWS service.
func (m Moment) ToQueue(data []byte) Moment {
	if found := awsOperation().FindSubmatch(data); found != nil && m.HTTP() {
		m.Title = m.Text + " " + string(found[1]) + string(found[2])
	}
	m.Text, m.Title = cmp.Or(pipeline(data), m.Title, m.Text), ""
	m.Text = longWord().ReplaceAllStringFunc(m.Text, func(word string) string {
		if strings.ContainsAny(word, "0123456789") && strings.Trim(word, "0123456789") != "" {
			return "#" // the ID of a job or of a worker
		}
		return word
	})
	m.Chore = m.Numbers == nil
	m.Provisional = m.Rest && m.Chore // the server ignores half a request
	return m
}

var plainWord = lazy(`\b[A-Za-z_]{2,}\b`)

// Shape returns the first words of a request that contain no digit. Two requests with the same name
// may differ in their shapes, for example if they set different fields.
func Shape(data []byte) string {
	const mostWords = 8
	return string(bytes.Join(plainWord().FindAll(data, mostWords), []byte(" ")))
}

// pipeline names several Redis commands that are sent at once, or returns "".
func pipeline(data []byte) string {
	const mostNamed = 3
	commands := RedisCommands(data)
	var names []string
	for _, words := range commands {
		name := strings.ToUpper(words[0])
		if name == "MULTI" || name == "EXEC" || strings.HasPrefix(name, "EVAL") {
			continue
		}
		if len(words) > 1 && names == nil && !slices.Contains([]string{"AUTH", "HELLO"}, name) {
			name += " " + words[1]
		}
		names = append(names, printable(name))
	}
	if names = slices.Compact(names); len(commands) < 2 {
		return ""
	}
	return strings.Join(names[:min(len(names), mostNamed)], ", ")
}

// graveyard matches the name of a place for failed jobs.
var graveyard = lazy(`(?i)(?:^|[^a-z])(?:dead|dlq|failed|archived|discarded|poison|parked)(?:$|[^a-z]|letter)`)

// The requests that can put a job somewhere: by its ID, and together with its number.
var (
	addsID  = lazy(`(?i)^([LR]PUSH|[SXZ]ADD|B?[LS]MOVE|B?RPOPLPUSH|EVAL\w*|INSERT|UPDATE .* = ')`)
	addsJob = lazy(`(?i)^(H?M?SET|H?PUB |UPDATE|POST|PUT)`)
)

// Graveyards returns the keys, tables and subjects that are named like a place for failed jobs, and
// to which a request adds something.
func (m Moment) Graveyards(data []byte) (names []string) {
	const longestKey = 100
	adds := func(request string) bool {
		return addsID().MatchString(request) || m.Numbers != nil && addsJob().MatchString(request)
	}
	commands := RedisCommands(data)
	if commands == nil && adds(m.Text) {
		names = strings.Fields(m.Text)
	}
	for _, command := range commands {
		if adds(command[0]) {
			names = append(names, keysOf(command)...)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool {
		return len(name) > longestKey || name != printable(name) || !graveyard().MatchString(name)
	})
}

// keysOf returns the words of a Redis command that may be keys.
func keysOf(command []string) []string {
	name, end := strings.ToUpper(command[0]), 2
	switch {
	case strings.HasPrefix(name, "EVAL") && len(command) > 2:
		count, _ := strconv.ParseUint(command[2], 10, 8) // Redis refuses a wrong count
		return command[3:min(len(command), 3+int(count))]
	case strings.Contains(name, "MOVE"), name == "RPOPLPUSH":
		end = 3
	}
	return command[min(1, len(command)):min(len(command), end)]
}

// ClosingBracket returns the position of the bracket that ends the JSON object or array around a
// number, or -1.
func ClosingBracket(data []byte, number string) int {
	at := bytes.Index(data, []byte(number))
	if at < 0 {
		return -1
	}
	const controls = "\x00\r\n"
	opening, closing := bytes.LastIndexAny(data[:at], "{["+controls), bytes.IndexAny(data[at:], "}]"+controls)
	if opening < 0 || closing < 0 || data[opening] < ' ' || data[at+closing] < ' ' {
		return -1
	}
	return at + closing
}
