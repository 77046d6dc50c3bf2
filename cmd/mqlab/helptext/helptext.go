// Package helptext writes the pages of help that belong to no command, off the tables that
// the checks use.
package helptext

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
)

// Source is what the pages are written from.
type Source struct {
	Drivers []brokers.Driver
	Example func() (*labs.Lab, error) // whose two files are shown
	Exits   string                    // mqlab's own exit codes
}

// Topic is one page.
type Topic struct {
	Name, Short string
	Write       func(io.Writer) error
}

// Topics are all of them.
func (s *Source) Topics() []Topic {
	return []Topic{
		{"environment", "the variables that mqlab reads", s.environment},
		{"checkpoints", "where a consumer or producer can be stopped", checkpoints},
		{"designs", "the orders in which a consumer, or a producer, does its work", designs},
		{"scenario", "the keys of a lab's file", s.scenario},
		{"expected", "the keys of an expected file, and the words of the log lines", s.expected},
		{"exit-codes", "what mqlab's exit codes say", s.exits},
	}
}

func (s *Source) environment(w io.Writer) error {
	p := page{w: w}
	for _, v := range Variables(s.Drivers) {
		p.say("%s", strings.Join(v.Names, ", "))
		p.entry(2, 0, "", strings.ReplaceAll(v.Text, "`", ""))
	}
	return p.err
}

// meanings say what is done and what is next at each checkpoint.
func meanings() map[gate.Checkpoint]string {
	return map[gate.Checkpoint]string{
		gate.BeforePublish:  "the next operation is the send",
		gate.BeforeConfirm:  "sent; the broker's confirm is not handled yet",
		gate.AfterConfirm:   "the broker has confirmed",
		gate.BeforeMarkSent: "the broker has it, and the outbox does not know yet",
		gate.AfterDelivery:  "the delivery is in hand, nothing was done",
		gate.AfterCheck:     "the work was looked for, and is not there yet",
		gate.AfterClaim:     "a dedupe marker is written",
		gate.BeforeEffect:   "the next operation is the call to the service outside the database",
		gate.AfterEffect:    "the service has done what nobody can take back",
		gate.BeforeCommit:   "inside the business transaction, its commit is next",
		gate.AfterCommit:    "the business row is durable",
		gate.BeforeRetry:    "the handler has failed; the next operation gives the message another attempt",
		gate.BeforeDLQ:      "it has failed for the last time; the next operation sends the dead letter",
		gate.AfterDLQ:       "the broker has the dead letter, and the original is not acknowledged yet",
		gate.BeforeAck:      "the next operation is the acknowledgement",
		gate.AfterAck:       "the broker has the acknowledgement",
	}
}

func checkpoints(w io.Writer) error {
	p := page{w: w}
	for _, cp := range gate.Checkpoints() {
		p.entry(0, 16, string(cp), meanings()[cp])
	}
	p.say("\nIn which order a consumer of each design comes to them with work that was never done:")
	designs := labs.Designs()
	for _, name := range labs.DesignNames() {
		var order []string
		for _, cp := range designs[name].First {
			order = append(order, string(cp))
		}
		p.entry(0, 22, name, strings.Join(order, ", "))
	}
	p.say("\n  mqlab run rabbitmq/consumer-crash --at after-claim\n  mqlab run rabbitmq/basic --hold any")
	return p.err
}

func (s *Source) scenario(w io.Writer) error {
	l, err := s.Example()
	if err != nil {
		return err
	}
	keys, err := labs.Schema()
	if err != nil {
		return err
	}
	p := page{w: w}
	p.say("A lab is a file such as %s:\n\n%s\nIts keys:", l.File.Path, indented(l.File.Text))
	if err := p.schema(keys); err != nil {
		return err
	}
	for _, d := range s.Drivers {
		p.say("\nThose of %s:", d.Name())
		for _, k := range d.Keys() {
			text := k.Doc
			if len(k.Words) > 0 {
				text += ": " + strings.Join(k.Words, ", ")
			}
			if k.Default != "" {
				text += " (default " + k.Default + ")"
			}
			p.entry(0, 28, k.Name, text)
		}
	}
	return p.err
}

func designs(w io.Writer) error {
	p := page{w: w}
	p.say("consumer: {design: ...} is the order in which a consumer claims, writes and acknowledges:")
	for _, name := range labs.DesignNames() {
		p.entry(0, 22, name, labs.Designs()[name].Promise)
	}
	p.say("\nproducer: {design: ...} is the order in which a producer writes its own data and sends:")
	for _, name := range labs.ProducerNames() {
		p.entry(0, 22, name, labs.Producers()[name].Promise)
	}
	p.say("\n  mqlab run rabbitmq/consumer-crash --design no-dedupe")
	return p.err
}

func (s *Source) expected(w io.Writer) error {
	l, err := s.Example()
	if err != nil {
		return err
	}
	p := page{w: w}
	p.say("An expected file says what a lab must show, such as %s:\n\n%s\nWhat can be measured, and with which keys:", l.Expected.Path, indented(l.Expected.Text))
	for _, m := range assert.Measures() {
		p.entry(0, 11, m.Name, fmt.Sprintf("%s. Wanted: %s. Takes: %s", m.Doc, m.Wants, strings.Join(m.Takes, ", ")))
	}
	p.say("\nThe other keys:")
	for _, k := range assert.OtherKeys() {
		p.entry(0, 11, k[0], k[1])
	}
	p.say("\nThe words that stand in the log lines as status=WORD:")
	words := labs.Words()
	for _, name := range labs.WordNames() {
		p.entry(0, 22, name, words[name].Meaning)
	}
	p.say("\nThe broker's own numbers, for state:")
	for _, d := range s.Drivers {
		p.entry(0, 11, d.Name(), strings.Join(slices.Sorted(slices.Values(d.Figures())), ", "))
	}
	p.say("With a retry and a dlq also %s, what waits for another attempt, and %s, the dead letters that nobody has taken.", brokers.FigureRetry, brokers.FigureDead)
	return p.err
}

func (s *Source) exits(w io.Writer) error {
	p := page{w: w}
	p.say("%s\nThe exit codes of the roles, as a lab's assertions see them:", s.Exits)
	roles := map[int]string{
		labs.ExitDone: "the role ended in order", labs.ExitFailed: "it failed", labs.ExitUsage: "it refused its command line",
		gate.ExitGateLost: "its gate broke", labs.ExitConnectionLost: "its broker went away or did not answer",
		labs.ExitRefused: "the broker said no", gate.ExitHalt: "it was halted at a checkpoint, or killed",
	}
	for _, code := range slices.Sorted(maps.Keys(roles)) {
		p.entry(0, 5, fmt.Sprintf("%3d", code), roles[code])
	}
	return p.err
}

func indented(text string) string {
	return "  " + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n  ") + "\n"
}
