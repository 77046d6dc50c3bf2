// Package helptext renders the help pages that belong to no command. The pages are built from
// the same tables that validate lab files.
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
	"github.com/mqlab/mqlab/scenario"
)

// Source holds the data for the pages.
type Source struct {
	Drivers []brokers.Driver
	Example func() (*scenario.Lab, error) // loads the lab whose files serve as examples
	Exits   string                        // mqlab's own exit codes
}

// Topic is a help page.
type Topic struct {
	Name, Short string
	Write       func(io.Writer) error
}

// Topics returns all pages.
func (s *Source) Topics() []Topic {
	return []Topic{
		{"environment", "environment variables that mqlab reads", s.environment},
		{"checkpoints", "points where a consumer or producer can be stopped", checkpoints},
		{"designs", "built-in consumer and producer designs", designs},
		{"scenario", "keys of a lab file", s.scenario},
		{"expected", "keys of an expected file, and status words of log lines", s.expected},
		{"exit-codes", "exit codes of mqlab and its roles", s.exits},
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

func checkpoints(w io.Writer) error {
	p := page{w: w}
	for _, cp := range gate.Checkpoints() {
		p.entry(0, 18, string(cp), scenario.CheckpointMeanings()[cp])
	}
	p.say("\nCheckpoints that each design passes for a new message:")
	designs := scenario.Designs()
	for _, name := range scenario.DesignNames() {
		var order []string
		for _, cp := range designs[name].First {
			order = append(order, string(cp))
		}
		p.entry(0, 22, name, strings.Join(order, ", "))
	}
	p.say("\nExamples:\n  mqlab run rabbitmq/consumer-crash --at after-claim\n  mqlab run rabbitmq/basic --hold any")
	return p.err
}

func (s *Source) scenario(w io.Writer) error {
	l, err := s.Example()
	if err != nil {
		return err
	}
	keys, err := scenario.Schema()
	if err != nil {
		return err
	}
	p := page{w: w}
	p.say("A lab is a file such as %s:\n\n%s\nKeys:", l.File.Title(), indented(l.File.Text))
	if err := p.schema(keys); err != nil {
		return err
	}
	for _, d := range s.Drivers {
		p.say("\nKeys for %s:", d.Name())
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
	p.say("\nKeys of a shared scenario, in labs/any:")
	p.entry(0, 28, "brokers", "the brokers on which the lab runs (default all)")
	p.entry(0, 28, sectionKey, sectionHelp)
	return p.err
}

const (
	sectionKey  = "BROKER[, BROKER...]"
	sectionHelp = "a section: on these brokers, each entry replaces the whole common entry of the same name, or is added"
)

func designs(w io.Writer) error {
	p := page{w: w}
	p.say("consumer: {design: ...} is the order in which a consumer claims, writes and acknowledges:")
	for _, name := range scenario.DesignNames() {
		p.entry(0, 22, name, scenario.Designs()[name].Promise)
	}
	p.say("\nproducer: {design: ...} is the order in which a producer writes its own data and sends:")
	for _, name := range scenario.ProducerNames() {
		p.entry(0, 22, name, scenario.Producers()[name].Promise)
	}
	p.say("\nExample:\n  mqlab run rabbitmq/consumer-crash --design no-dedupe")
	return p.err
}

func (s *Source) expected(w io.Writer) error {
	l, err := s.Example()
	if err != nil {
		return err
	}
	p := page{w: w}
	p.say("An expected file lists the assertions of a lab. This is %s:\n\n%s\nMeasures:", l.Expected.Title(), indented(l.Expected.Text))
	for _, m := range assert.Measures() {
		p.entry(0, 11, m.Name, fmt.Sprintf("%s. Expected value: %s. Keys: %s", m.Doc, m.Wants, strings.Join(m.Takes, ", ")))
	}
	p.say("\nOther keys:")
	for _, k := range assert.OtherKeys() {
		p.entry(0, 11, k[0], k[1])
	}
	p.say("\nIn a shared file, in expected/any:")
	p.entry(0, 22, sectionKey, sectionHelp)
	p.entry(0, 22, "<left>, <sent>", "in an assertion's name: the broker's own term, so <left>After is lagAfter on Kafka")
	p.say("\nStatus words of log lines (status=WORD):")
	words := scenario.Words()
	for _, name := range scenario.WordNames() {
		p.entry(0, 22, name, words[name].Meaning)
	}
	p.entry(0, 22, scenario.Sent, "in lab files only: stands for confirmed or produced, whichever the broker logs")
	p.say("\nBroker metrics for the state measure:")
	p.entry(0, 11, "all", brokers.FigureLeft+" (messages still to be consumed, including pending retries)")
	for _, d := range s.Drivers {
		p.entry(0, 11, d.Name(), strings.Join(slices.Sorted(slices.Values(d.Figures())), ", "))
	}
	p.say("Labs with retry and dlq also have %s (messages awaiting a retry) and %s (unread dead letters).", brokers.FigureRetry, brokers.FigureDead)
	return p.err
}

func (s *Source) exits(w io.Writer) error {
	p := page{w: w}
	p.say("%s\nExit codes of roles, for use in assertions:", s.Exits)
	roles := map[int]string{
		scenario.ExitDone: "the role finished normally", scenario.ExitFailed: "the role failed", scenario.ExitUsage: "invalid command line",
		gate.ExitGateLost: "the connection to the gate was lost", scenario.ExitConnectionLost: "the broker disconnected or did not respond",
		scenario.ExitRefused: "the broker refused a request", gate.ExitHalt: "the role was halted at a checkpoint, or killed",
	}
	for _, code := range slices.Sorted(maps.Keys(roles)) {
		p.entry(0, 5, fmt.Sprintf("%3d", code), roles[code])
	}
	return p.err
}

func indented(text string) string {
	return "  " + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n  ") + "\n"
}
