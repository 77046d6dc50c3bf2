package moment

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/operation"
)

var awsOperation = lazy.Regexp(`(?im)^x-amz-target:[ \t]*\w+\.(\w+)|(?:[?&]|\r\n\r\n)Action=(\w+)`)

var longWord = lazy.Regexp(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[a-z0-9]{12,}`)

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

var plainWord = lazy.Regexp(`\b[A-Za-z_]{2,}\b`)

// Shape returns the first words of a request that contain no digit. Two requests with the same name
// may differ in their shapes, for example if they set different fields.
func Shape(data []byte) string {
	const mostWords = 8
	return string(bytes.Join(plainWord().FindAll(data, mostWords), []byte(" ")))
}

// pipeline names several Redis commands that are sent at once, or returns "".
func pipeline(data []byte) string {
	const mostNamed = 3
	commands := operation.RedisCommands(data)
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
