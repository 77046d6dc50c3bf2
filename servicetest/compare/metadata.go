package compare

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Metadata is what an event or a call says beside its body. Its type, for example, is often in a header or a tag.
type Metadata map[attribute]string

// attribute names a part of the metadata.
type attribute struct {
	kind string // "header" or "property"; empty for the destination, the key and the tag
	name string
}

func (a attribute) title() string { return strings.TrimSpace(a.kind + " " + a.name) }

// MetadataOf takes an event apart. It keeps the destination, because the name of a place has no numbers.
func MetadataOf(to string, s message.Sample) Metadata {
	m := Metadata{{name: "destination"}: to, {name: "key"}: s.RawKey(), {name: "tag"}: s.Tag}
	for name, value := range message.Texts(s.Headers) {
		m[attribute{"header", name}] = value
	}
	for name, value := range message.Texts(s.Properties) {
		m[attribute{"property", name}] = value
	}
	maps.DeleteFunc(m, func(_ attribute, value string) bool { return value == "" })
	return m
}

// HeadersOf returns the metadata of a call, which are the values whose names have a prefix.
func HeadersOf(call map[string]string, prefix string) Metadata {
	m := Metadata{}
	for name, value := range call {
		if header, isHeader := strings.CutPrefix(name, prefix); isHeader {
			m[attribute{"header", header}] = value
		}
	}
	return m
}

// eventAttribute is an attribute of the events in one place.
type eventAttribute struct {
	place TableID
	attribute
}

func (a eventAttribute) String() string { return "the " + a.title() + " of " + a.place.Name }

// sameBody holds the events of two runs that have the same body, for the comparison of one attribute.
type sameBody struct {
	eventAttribute
	want, got []*row
}

func groupByBody(p TableID, want, got *state) (groups []sameBody) {
	wanted, found := byText(want.rows[p]), byText(got.rows[p])
	for _, text := range slices.Sorted(maps.Keys(found)) {
		all := Metadata{}
		for _, r := range wanted[text] {
			maps.Copy(all, r.metadata)
		}
		byName := func(a, b attribute) int { return strings.Compare(a.title(), b.title()) }
		for _, a := range slices.SortedFunc(maps.Keys(all), byName) {
			groups = append(groups, sameBody{eventAttribute{p, a}, wanted[text], found[text]})
		}
	}
	return groups
}

// values returns an example of each form that the attribute takes in some events.
func (a attribute) values(events []*row, form func(string) string) map[string]string {
	examples := map[string]string{}
	for _, r := range events {
		examples[form(r.metadata[a])] = r.metadata[a]
	}
	return examples
}

func literally(value string) string { return value }

// wordsOf keeps the words of a value and the messages that it mentions. Any other number may be an offset or an attempt.
func (s *state) wordsOf(value string) string {
	if isBinary([]byte(value)) {
		value = readableIn([]byte(value))
	}
	return fmt.Sprint(moment.General(value), s.numbers.in(value))
}

// steadyMetadata returns a copy of n.steady, with what two runs without a fault show.
func (n Noise) steadyMetadata(plain, varied *Changes) map[eventAttribute]bool {
	steady, a, b := map[eventAttribute]bool{}, n.stateOf(plain, varied), n.stateOf(varied, plain)
	maps.Copy(steady, n.steady)
	for p := range a.rows {
		for _, g := range groupByBody(p, a, b) {
			if soFar, seen := steady[g.eventAttribute]; soFar || !seen {
				steady[g.eventAttribute] = maps.Equal(g.values(g.want, literally), g.values(g.got, literally))
			}
		}
	}
	return steady
}

// compareMetadata finds the events whose bodies are right, but which say something else or are lost behind another event.
func (c *comparison) compareMetadata(p TableID) {
	for _, g := range groupByBody(p, c.want, c.got) {
		if !c.steady[g.eventAttribute] || c.Exempt(p, g.name) {
			continue
		}
		if !p.isEvents() {
			c.compareHeader(g)
			continue
		}
		// A header may describe the attempt instead of the work, and so may a number in a key.
		otherWords := Harmful
		if g.kind != "" {
			otherWords = Doubtful
		}
		if c.compareAttribute(g, c.got.wordsOf, otherWords) {
			c.compareAttribute(g, literally, Doubtful)
		}
	}
}

// compareHeader is for a call, whose repetition or loss its body shows already. The text has no value, because any header
// may be a credential.
func (c *comparison) compareHeader(g sameBody) {
	if maps.Equal(g.values(g.want, literally), g.values(g.got, literally)) {
		return
	}
	d := c.differenceAt(g.got[0], g.name, fmt.Sprintf("a request to %s differs in its %s", g.place.Name, g.title()))
	d.Weight = Doubtful
	c.found = append(c.found, d)
}

func (c *comparison) compareAttribute(g sameBody, form func(string) string, w Weight) (equal bool) {
	want, got := g.values(g.want, form), g.values(g.got, form)
	missing, extra := onlyIn(want, got), onlyIn(got, want)
	if c.table(g.place).Retries && missing == nil {
		extra = nil
	}
	if missing == nil && extra == nil {
		return true
	}
	d := c.describeAttribute(g, missing, extra)
	tooFew := len(g.got) < len(want)
	onlyLacks := extra == nil && g.want[0].owner != "" // a repeated event of the same message may make up the count
	if !tooFew && !onlyLacks {
		d.Weight = w
	}
	if d.Weight == Doubtful { // the advice is then to ignore this attribute, and not all the events
		d.Place = d.Event() + "." + g.name
	}
	if numbers := c.got.numbers.in(slices.Concat(missing, extra)[0]); len(numbers) == 1 && d.Number == "" {
		d.Number = numbers[0]
	}
	c.found = append(c.found, d)
	return false
}

func onlyIn(a, b map[string]string) (values []string) {
	for _, form := range slices.Sorted(maps.Keys(a)) {
		if _, shared := b[form]; !shared {
			values = append(values, a[form])
		}
	}
	return values
}

func (c *comparison) describeAttribute(g sameBody, missing, extra []string) Difference {
	event, to := g.want[0], strings.TrimPrefix(g.place.Name, history.EventsTo)
	contrast := func(want, got string) (_, _ string) {
		return store.Contrast(c.showAttribute(g.name, want), c.showAttribute(g.name, got))
	}
	switch {
	case extra == nil:
		lost, _ := contrast(missing[0], "")
		d := c.differenceAt(event, "", fmt.Sprintf("an event to %s is missing: the one whose %s is %s", to, g.title(), lost))
		d.Want = g.name + ": " + lost
		return d
	case missing == nil:
		usual, is := contrast(event.metadata[g.attribute], extra[0])
		d := c.differenceAt(event, "", fmt.Sprintf("%s has got an event that it does not get without the fault: its %s is %s, not %s", to, g.title(), is, usual))
		d.Surplus, d.Got = true, g.name+": "+is
		return d
	}
	usual, is := contrast(missing[0], extra[0])
	d := c.differenceAt(event, g.name, fmt.Sprintf("%s is %s, not %s", g.eventAttribute, is, usual))
	d.Want, d.Got = g.name+": "+usual, g.name+": "+is
	return d
}

// showAttribute prints a digest instead of binary data, in which a secret would not be recognized.
func (c *comparison) showAttribute(name, value string) string {
	if isBinary([]byte(value)) {
		return fmt.Sprintf("binary (digest %.8s)", digestOf([]byte(value)))
	}
	return c.Hide(name, value)
}
