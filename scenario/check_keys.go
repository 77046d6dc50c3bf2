package scenario

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario/source"
)

// word matches a valid name on a broker. A driver may be stricter.
var word = regexp.MustCompile(`^[A-Za-z0-9._-]+$`)

func (c *checker) destination(d brokers.Destination) {
	if err := c.driver.Check(d); err != nil {
		c.fail("$.destination", "%v", err)
	}
	c.place("destination", brokers.Place{Queue: d.Queue, Topic: d.Topic, Settings: d.Settings})
	if d.Retry != nil {
		c.place("destination.retry", *d.Retry)
		c.refuse(d.DLQ == nil, "$.destination.retry", "retry requires dlq and max-attempts")
		c.refuse(d.Attempts() == 1, "$.destination.retry", "retry has no effect with max-attempts: 1")
	}
	if d.DLQ != nil {
		c.place("destination.dlq", *d.DLQ)
		c.refuse(d.Settings["max-attempts"] == "", "$.destination.dlq", "dlq requires max-attempts")
	} else if d.Retry == nil {
		c.refuse(d.Settings["max-attempts"] != "", "$.destination.max-attempts", "max-attempts requires dlq")
	}
	c.refuse(c.sc.Foreign() && len(d.Parts()) > 1, "$.destination", "retry and dlq cannot be combined with command")
	names := map[string]bool{}
	for _, p := range d.Parts() {
		c.refuse(names[p.Name()], "$.destination",
			"%s is used twice: the destination and its parts must have different names", p.Name())
		names[p.Name()] = true
	}
}

// place checks the names and settings of a destination, or of its retry or dlq part.
func (c *checker) place(of string, p brokers.Place) {
	supported := slices.ContainsFunc(c.driver.Keys(), func(k brokers.Key) bool {
		return strings.HasPrefix(k.Name, of+".")
	})
	c.refuse(!supported, "$."+of,
		"%s has no %s: remove the key; the broker redelivers failed messages", c.driver.Name(), of)
	named, written := brokers.Settings{}, c.lab.root.Find("$."+of)
	for key, name := range map[string]string{"queue": p.Queue, "topic": p.Topic} {
		c.refuse(written.Get(key) != nil && written.Get(nameKey) != nil,
			"$."+of+"."+key, "name cannot be combined with %s", key)
		if name != "" && written.Get(nameKey) == nil {
			named[key] = name
		}
	}
	c.driverSettings("$", of, named, []string{nameKey})
	c.driverSettings("$", of, p.Settings, []string{nameKey})
}

// driverSettings checks settings against the driver's table of keys.
func (c *checker) driverSettings(at, of string, s brokers.Settings, common []string) {
	keys := slices.Clone(common)
	for _, k := range c.driver.Keys() {
		if rest, ok := strings.CutPrefix(k.Name, of+"."); ok && !strings.Contains(rest, ".") {
			keys = append(keys, rest)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s)) {
		path := at + "." + of + "." + name
		i := slices.IndexFunc(c.driver.Keys(), func(k brokers.Key) bool { return k.Name == of+"."+name })
		if i < 0 {
			c.fail(path, "%s has no %s key %q%s", c.driver.Name(), of, source.Printable(name, '?'), source.Nearest(name, keys))
		} else if want := wanted(c.driver.Keys()[i], s[name], c.lab.root.Find(path)); want != "" {
			c.fail(path, "%s must be %s, not %s", name, want, source.Printable(s[name], '?'))
		}
	}
}

// wanted describes the valid values of a key, or returns "" if the given value is valid.
func wanted(k brokers.Key, text string, n source.Node) string {
	switch k.Kind {
	case brokers.Name:
		checkedByDriver := strings.HasPrefix(k.Name, "destination.")
		valid := word.MatchString(text) && len(text) <= maxName
		if !checkedByDriver && !valid {
			return fmt.Sprintf("at most %d letters, digits and . _ -", maxName)
		}
	case brokers.Word:
		if !slices.Contains(k.Words, text) {
			return strings.Join(k.Words, " or ")
		}
	case brokers.Number:
		if !n.Whole || !between(n.Number, k.Min, k.Max) {
			return fmt.Sprintf("a whole number from %d to %d", k.Min, k.Max)
		}
	case brokers.Truth:
		if n.Kind != source.Bool {
			return "true or false"
		}
	case brokers.Length:
		return wantedDuration(k, text)
	}
	return ""
}

func wantedDuration(k brokers.Key, text string) string {
	d, err := time.ParseDuration(text)
	valid := err == nil && between(int64(d), k.Min, k.Max)
	want := fmt.Sprintf("a duration from %s to %s", time.Duration(k.Min), time.Duration(k.Max))
	if k.Step > 0 {
		valid = valid && int64(d)%k.Step == 0
		want += fmt.Sprintf(" in steps of %s", time.Duration(k.Step))
	}
	if valid {
		return ""
	}
	return want
}
