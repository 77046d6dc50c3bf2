package assert

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// namePattern matches assertion names like crashExitCode, consumer-run2.exitCode and
// received:orders.routing.eu.
const namePattern = `^[A-Za-z0-9][A-Za-z0-9._:/-]*$`

// decoder turns a file's nodes into assertions and gathers the mistakes.
type decoder struct {
	source.Mistakes
	lab  *scenario.Lab
	sc   *scenario.Scenario
	says *scenario.Vocabulary
	keys []key // cached result of keys()
}

func (d *decoder) assertions(root source.Node) []Assertion {
	if root.Kind != source.Map || len(root.Entries) == 0 {
		d.At(root.Place, "an expected file must be a mapping from names to assertions")
		return nil
	}
	name := regexp.MustCompile(namePattern)
	var list []Assertion
	for _, e := range root.Entries {
		if !name.MatchString(e.Key) {
			d.At(e.Place, "an assertion's name must consist of letters, digits and . _ : / -, not %q", source.Printable(e.Key, '?'))
		}
		list = append(list, d.assertion(e))
	}
	return list
}

// assertion decodes an assertion. The measure is identified first, because the allowed keys depend
// on the measure.
func (d *decoder) assertion(e source.Entry) Assertion {
	a := Assertion{Name: e.Key, Line: cmp.Or(d.lab.ExpectedLines[e.Key], e.Line)}
	if e.Value.Kind != source.Map {
		d.At(e.Value.Place, "an assertion must be a mapping such as {count: {status: received}, in: [consumer], want: 3}, not %s", e.Value.Kind)
		return a
	}
	found := slices.DeleteFunc(measures(), func(m measure) bool { return e.Value.Get(m.name) == nil })
	switch {
	case len(found) == 1:
		a.Measure = found[0].name
		if a.Measure == deliveryCheck {
			a.Measure = "account"
		}
		d.fields(&a, e, found[0])
		return a
	case len(found) == 0:
		d.At(e.Place, "%s has no measure; choose from %s", e.Key, strings.Join(measureNames(), ", "))
	default:
		d.At(e.Place, "%s has two measures, %s and %s; use separate assertions", e.Key, found[0].name, found[1].name)
	}
	d.unknown(e, nil)
	return a
}

func (d *decoder) fields(a *Assertion, e source.Entry, m measure) {
	takes := append([]string{m.name, "want", "why"}, m.takes...)
	d.unknown(e, takes)
	for _, key := range append([]string{"want"}, m.needs...) {
		if e.Value.Get(key) == nil {
			d.At(e.Place, "%s: %s needs `%s`", e.Key, m.name, key)
		}
	}
	for _, k := range d.keys {
		switch v := e.Value.Get(k.name); {
		case v == nil || !slices.Contains(takes, k.name):
		case k.name == "want":
			a.Want = d.want(*v, m.want)
		default:
			k.read(d, a, *v)
		}
	}
	d.about(*a, e.Value)
	d.vacuous(*a, m.want, e.Value.Get("want"))
}

// unknown rejects unknown keys and, if takes is not nil, keys outside takes.
func (d *decoder) unknown(e source.Entry, takes []string) {
	for _, f := range e.Value.Entries {
		misplaced := takes != nil && !slices.Contains(takes, f.Key)
		if !d.Unknown(f, d.keyNames()) && misplaced {
			d.At(f.Place, "%s does not take `%s`; its keys are %s", takes[0], f.Key, strings.Join(takes[1:], ", "))
		}
	}
}

// text reads a non-empty string.
func (d *decoder) text(n source.Node) string {
	if n.Kind != source.Text || n.Text == "" {
		d.At(n.Place, "expected a string, not %s", n.What())
		return ""
	}
	return n.Text
}

// scalar reads a string, number or boolean as text.
func (d *decoder) scalar(n source.Node) string {
	if !n.Scalar() || n.Text == "" {
		d.At(n.Place, "expected a string, a number, or true or false, not %s", n.What())
		return ""
	}
	return n.Text
}

func (d *decoder) oneOf(n source.Node, what string, known []string) string {
	s := d.text(n)
	if s != "" {
		d.OneOf(n.Place, what, s, known)
	}
	return s
}

func (d *decoder) list(n source.Node, what string) []source.Node {
	if n.Kind != source.List {
		d.At(n.Place, "expected a list of %s, not %s", what, n.Kind)
		return nil
	}
	if len(n.Items) == 0 {
		d.At(n.Place, "the list of %s is empty", what)
	}
	return n.Items
}

// names reads a list of distinct names.
func (d *decoder) names(n source.Node, what string, read func(source.Node) string) []string {
	var out []string
	for _, item := range d.list(n, what) {
		s := read(item)
		if s != "" && slices.Contains(out, s) {
			d.At(item.Place, "%q is listed twice", source.Printable(s, '?'))
		}
		out = append(out, s)
	}
	return out
}

// field is a mapping key with its decoder.
type field struct {
	key  string
	must bool
	read func(source.Node)
}

// into returns a decoder that stores the result of read in *to.
func into[T any](to *T, read func(source.Node) T) func(source.Node) {
	return func(n source.Node) { *to = read(n) }
}

// mapping reads a mapping with a fixed set of keys.
func (d *decoder) mapping(n source.Node, fields ...field) {
	var known []string
	for _, f := range fields {
		known = append(known, f.key)
	}
	if n.Kind != source.Map {
		d.At(n.Place, "expected a mapping with %s, not %s", strings.Join(known, ", "), n.Kind)
		return
	}
	for _, e := range n.Entries {
		d.Unknown(e, known)
	}
	for _, f := range fields {
		if v := n.Get(f.key); v != nil {
			f.read(*v)
		} else if f.must {
			d.At(n.Place, "`%s` is missing", f.key)
		}
	}
}
