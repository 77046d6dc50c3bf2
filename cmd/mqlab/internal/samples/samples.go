// Package samples reads and writes files of real messages.
//
// # Limits
//
//   - A sample keeps neither its partition, the broker's timestamp nor a delay. It also lacks RabbitMQ's user-id, CC and
//     BCC, and Pulsar's event time, ordering key and schema version.
//   - Inside a table or an array of AMQP, values have only the types of JSON.
package samples

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// The limits of a file. A saved lab holds the messages too, and may have 1 MiB.
const (
	MostMessages = 1000
	MostBytes    = 900_000
)

// File is the content of a sample file.
type File struct {
	Broker   string                   `json:"broker"`   // the product; may be empty
	Producer *scenario.SampleProducer `json:"producer"` // may be nil
	Messages []message.Sample         `json:"messages"`
}

// Read reads a file of mqlab record, of kcat -J, or of RabbitMQ's "Get messages".
func Read(path string) (File, error) {
	text, err := textfile.Read(path, MostBytes)
	if err != nil {
		return File{}, err
	}
	return parse(text)
}

// remark matches a line that kcat prints beside the messages. No line of JSON begins like that.
var remark = lazy.Regexp(`(?m)^%.*`)

func parse(text textfile.File) (f File, err error) {
	bare := text
	bare.Data = remark().ReplaceAll(text.Data, nil)
	if start := bytes.TrimSpace(bare.Data); len(start) == 0 || start[0] == '{' || start[0] == '[' {
		f, err = parseJSON(bare)
	} else {
		f, err = parseYAML(text)
	}
	switch {
	case err != nil:
		return f, err
	case len(f.Messages) == 0:
		return f, fmt.Errorf("%s has no message", text.Path)
	case len(f.Messages) > MostMessages:
		return f, fmt.Errorf("%s has more than %d messages, which is the limit", text.Path, MostMessages)
	case len(f.Text()) > MostBytes:
		return f, fmt.Errorf("the messages of %s take more than %d bytes in Base64, which is the limit", text.Path, MostBytes)
	}
	return f, nil
}

func parseYAML(text textfile.File) (f File, _ error) {
	for i, line := range bytes.Split(text.Data, []byte("\n")) {
		if !utf8.Valid(line) {
			return f, fmt.Errorf("%s:%d: the line is not in UTF-8; if the file is a bare body, pass it as --message @FILE", text.Path, i+1)
		}
	}
	file := source.File{Path: text.Path, Text: string(text.Data)}
	root, err := source.Decode(file, &f)
	if err != nil {
		return f, err
	}
	if f.Producer != nil && len(f.Producer.Command) == 0 {
		return f, file.ErrorAt(root.Find("$.producer").Place, "a producer requires a command")
	}
	for i := range f.Messages {
		if place, err := f.Messages[i].Check(); err != nil {
			return f, file.ErrorAt(root.Find(fmt.Sprintf("$.messages[%d].%s", i, place)).Place, err.Error())
		}
	}
	return f, nil
}

// Text returns the file as YAML.
func (f File) Text() string {
	var b strings.Builder
	b.WriteString("# Real messages for mqlab test --sample.\n")
	b.WriteString(source.Encode(File{Broker: f.Broker, Producer: f.Producer}) + "messages:\n")
	for _, m := range f.Messages {
		lines := cmp.Or(strings.TrimSuffix(source.Encode(m), "\n"), "{}")
		b.WriteString("  - " + strings.ReplaceAll(lines, "\n", "\n    ") + "\n")
	}
	return b.String()
}
