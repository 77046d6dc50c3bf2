package assert

import (
	"slices"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// key describes a key of an assertion: its help text, its decoder and its lab-independent schema.
type key struct {
	name   string
	doc    string
	read   func(*decoder, *Assertion, source.Node)
	schema func() *jsonschema.Schema
}

// keys returns all keys, measures first. The decoder and schema of `want` depend on the measure.
func keys() []key {
	subject := func(read func(*decoder, source.Node) string) func(*decoder, *Assertion, source.Node) {
		return func(d *decoder, a *Assertion, v source.Node) { a.Subject = read(d, v) }
	}
	where := func(d *decoder, a *Assertion, v source.Node) { a.Where = d.pairs(v) }
	lineKey := subject((*decoder).lineKey)
	only := func(word string) func() *jsonschema.Schema {
		return func() *jsonschema.Schema { return &jsonschema.Schema{Enum: []any{word}} }
	}
	allKeys := subject(func(d *decoder, v source.Node) string {
		return d.oneOf(v, "delivery check", []string{"keys"})
	})
	return []key{
		{"exit", "the exit code of this step", subject((*decoder).process), textSchema},
		{"count", "how many lines have all these pairs", where, pairsSchema},
		{"distinct", "how many different values this key has", lineKey, lineKeySchema},
		{"repeats", "how many received lines repeat an earlier messageId", subject(func(d *decoder, v source.Node) string {
			return d.oneOf(v, "key whose repeats are counted", []string{"messageId"})
		}), only("messageId")},
		{"last", "the key's value in the last line with that key", lineKey, lineKeySchema},
		{"first", "the key's value in the first line with that key", lineKey, lineKeySchema},
		{"sequence", "the key's values in the order of the lines", lineKey, lineKeySchema},
		{"state", "a figure of the broker's state", subject(func(d *decoder, v source.Node) string {
			return d.oneOf(v, "figure of this broker", d.says.Figures)
		}), textSchema},
		{"rows", "how many rows that inspect-db read have all these columns", func(d *decoder, a *Assertion, v source.Node) { a.Where = d.columns(v) }, columnsSchema},
		{"effects", "how many lines of the sink have all these pairs", func(d *decoder, a *Assertion, v source.Node) { a.Where, a.In = d.effects(v), []string{scenario.Sink} }, pairsSchema},
		{"duration", "milliseconds between two lines", func(d *decoder, a *Assertion, v source.Node) { a.Span = d.span(v) }, spanSchema},
		{deliveryCheck, "keys: whether every produced business key was handled exactly once", allKeys, only("keys")},
		{"account", "the same as " + deliveryCheck, allKeys, only("keys")},

		{"in", "the steps whose logs are read", func(d *decoder, a *Assertion, v source.Node) { a.In = d.names(v, "steps", d.process) }, namesSchema},
		{"where", "only lines that have all these pairs", where, pairsSchema},
		{"per", "count the different values for each value of this key, and take the largest count",
			func(d *decoder, a *Assertion, v source.Node) { a.Per = d.lineKey(v) }, lineKeySchema},
		{"from", "only lines about messages that this step sent", func(d *decoder, a *Assertion, v source.Node) { a.From = d.sender(v) }, textSchema},
		{"at", "when the broker's state was recorded: end, a step's checkpoint, or a step with inspect: broker",
			func(d *decoder, a *Assertion, v source.Node) { a.At = d.at(v) }, atSchema},
		{"of", "the destination's plain name", func(d *decoder, a *Assertion, v source.Node) { a.Of = d.destination(v) }, textSchema},
		{"want", "a value, a list, {min, max} or {not: value}", nil, nil},
		{"why", "the reason for the assertion, shown on failure", func(d *decoder, a *Assertion, v source.Node) { a.Why = d.text(v) }, textSchema},
	}
}

func (d *decoder) keyNames() []string {
	var names []string
	for _, k := range d.keys {
		names = append(names, k.name)
	}
	return names
}

// MeasureHelp is the help text of a measure.
type MeasureHelp struct {
	Name, Doc, Wants string
	Takes            []string
}

// Measures describes every measure.
func Measures() []MeasureHelp {
	docs := map[string]string{}
	for _, k := range keys() {
		docs[k.name] = k.doc
	}
	var out []MeasureHelp
	for _, m := range measures() {
		out = append(out, MeasureHelp{m.name, docs[m.name], m.want.String(), append(slices.Clone(m.takes), "want", "why")})
	}
	return out
}

// OtherKeys returns the name and description of each key that is not a measure.
func OtherKeys() [][2]string {
	var out [][2]string
	for _, k := range keys() {
		if !slices.Contains(measureNames(), k.name) {
			out = append(out, [2]string{k.name, k.doc})
		}
	}
	return out
}
