package testcmd

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/samples"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/report/secret"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// recording collects the messages of record.
type recording struct {
	*console.Console
	flags  *recordFlags
	filter *secret.Filter
	full   func() // is called after the last message

	file   samples.File
	size   int      // an upper bound
	hidden []string // the names of headers
}

// wants applies the part of the selection that no broker has applied.
func (f *recordFlags) wants(s message.Sample) bool {
	t := &f.test
	if !f.address.IsZero() {
		return cmp.Or(t.route.Tag, s.Tag) == s.Tag
	}
	return cmp.Or(t.topic, t.queue, s.To) == s.To && t.route.Or(s.Route) == s.Route
}

func (r *recording) take(s message.Sample) {
	if len(r.file.Messages) == r.flags.count || !r.flags.wants(s) {
		return
	}
	for i, h := range s.Headers {
		s.Headers[i] = r.hide(h)
	}
	size := len(samples.File{Broker: r.file.Broker, Messages: []message.Sample{s}}.Text())
	if r.size+size > samples.MostBytes {
		r.Say("left out a message of %d bytes, because the file may have only %d", len(s.RawBody()), samples.MostBytes)
		return
	}
	r.file.Messages, r.size = append(r.file.Messages, s), r.size+size
	way := strings.Fields(strings.Join([]string{s.To, s.Exchange, s.RoutingKey, s.Tag}, " "))
	r.Say("%4d  %s, %d bytes", len(r.file.Messages), source.Printable(strings.Join(way, " "), '?'), len(s.RawBody()))
	if len(r.file.Messages) == r.flags.count {
		r.full()
	}
}

// hide replaces the secrets in a header.
func (r *recording) hide(h message.Field) message.Field {
	value := string(h.Bytes())
	masked := r.filter.Header(h.Name, value)
	if masked == value {
		return h
	}
	if name := source.Printable(h.Name, '?'); !slices.Contains(r.hidden, name) {
		r.hidden = append(r.hidden, name)
	}
	if h.Type == "json" && json.Valid([]byte(masked)) {
		return message.Field{Name: h.Name, Value: masked, Type: h.Type}
	}
	return message.FieldOf(h.Name, masked)
}

func (r *recording) save() error {
	if r.file.Messages == nil {
		return errors.New("no message has arrived" + r.flags.advice())
	}
	path, plain := r.flags.output, r.file.Text()
	t := secret.ReferInSamples(&scenario.Test{Samples: r.file.Messages, Producer: r.file.Producer}, Surroundings(), os.Environ())
	r.file.Messages, r.file.Producer = t.Samples, t.Producer
	if err := console.CreatePrivate(path, r.file.Text()); err != nil {
		return err
	}
	if r.file.Text() != plain {
		r.Say("the file has no secret that mqlab could recognize: ${env.NAME} stands for one, or x for each of its bytes in a binary body")
	}
	if r.hidden != nil {
		r.Say("%s stands for a secret in %s; if the handler needs it, write ${env.NAME} there", secret.Mask, strings.Join(r.hidden, ", "))
	}
	if r.file.Producer != nil {
		r.Say("the command's data has stayed in the sandbox, so the file names the command, and a test runs it again")
	}
	r.Say("saved %d message(s); next: mqlab test --sample %s -- COMMAND", len(r.file.Messages), source.Shell(path))
	return nil
}

// advice says why a recording may have stayed empty.
func (f *recordFlags) advice() string {
	switch t := &f.test; {
	case f.address.IsZero():
		return " from the command"
	case t.topic != "" && !f.earlier:
		return "; --earlier takes those that the topic keeps"
	case t.route.Exchange != "":
		return "; mqlab copies only those that a bound queue gets"
	}
	return ""
}
