package older

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
)

var (
	// constant matches a word as programs spell their states and types.
	constant = lazy.Regexp(`^([a-z_]+|[A-Z_]+)$`)
	// trivial matches the values that say nothing about a row.
	trivial = lazy.Regexp(`^(?i:null|true|false|.?)$`)
	// longNumber matches a number that two rows do not share by chance.
	longNumber = lazy.Regexp(`\d(?:[ ./-]?\d){6,}`)
	// sqlString also matches a string whose end was cut off.
	sqlString = lazy.Regexp(`'(?:[^']|'')*('|$)`)
)

// placeholder is the same for a text in every test. It is too short to confirm a guess at a secret.
func placeholder(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("<text %d>", int(sum[0])<<8|int(sum[1]))
}

// Hide replaces the known values of older rows in a sentence. A short number, or a word that several rows have, may stand
// there by chance, and stays. So does what the message has too.
func (c *Catalog) Hide(text string) string {
	return c.replace(text, func(v *Value) string {
		if !c.isTelling(v) {
			return ""
		}
		return placeholder(v.Text)
	})
}

// replace puts the result of with in the place of each known value in a text, unless that result is empty.
func (c *Catalog) replace(text string, with func(*Value) string) string {
	c.mu.Lock()
	found := c.find(text)
	c.mu.Unlock()
	slices.SortStableFunc(found, func(a, b occurrence) int { return cmp.Or(a.at-b.at, len(b.Text)-len(a.Text)) })
	var hidden strings.Builder
	done := 0
	for _, o := range found {
		if o.at < done {
			continue
		}
		if substitute := with(o.Value); substitute != "" {
			hidden.WriteString(text[done:o.at] + substitute)
			done = o.at + len(o.Text)
		}
	}
	return hidden.String() + text[done:]
}

func (c *Catalog) isTelling(v *Value) bool {
	isRareWord := v.Row != nil && IsText(v.Text)
	return c.mayBePrivate(v.Text) || (isRareWord || longNumber().MatchString(v.Text)) && !c.inMessage(v.Text)
}

// mayBeCopied reports whether a whole value is that of an older row, or may be that of a row that was never read.
func (c *Catalog) mayBeCopied(value string) bool {
	bare := strings.TrimFunc(value, separates)
	c.mu.Lock()
	isOlder := c.partial || slices.ContainsFunc(c.values[word().FindString(bare)], func(v *Value) bool { return v.Text == bare })
	c.mu.Unlock()
	return isOlder && !trivial().MatchString(value) && !c.inMessage(value) && !c.ours(value)
}

func (c *Catalog) mayBePrivate(text string) bool {
	return IsText(text) && !constant().MatchString(text) && !c.inMessage(text)
}

// generalMessage is slow for a large message, and most tests never need it.
func (c *Catalog) generalMessage() string {
	c.generalized.Do(func() { c.general = moment.General(strings.ReplaceAll(c.message, scenario.Placeholder, "0")) })
	return c.general
}

func (c *Catalog) inMessage(text string) bool {
	general := moment.General(strings.ReplaceAll(text, scenario.Placeholder, "0"))
	if general == "#" { // a code such as an IBAN would match any number
		return strings.Contains(c.message, text) || strings.Contains(text, scenario.UUIDMiddle)
	}
	return strings.Contains(c.generalMessage(), general)
}

// HideValue is Hide for a value from a store, which it hides however it looks. A view or a trigger may have copied it
// from a table that the program never names, so in a database with older rows every text is hidden that may be private.
func (c *Catalog) HideValue(value string) string {
	if c.mayBeCopied(value) || c.Populated() && c.mayBePrivate(value) {
		return placeholder(value)
	}
	return c.Hide(value)
}

// HideMoment hides the data of a write and the name of its file, but not its command. A pattern that was saved with that data still matches.
func (c *Catalog) HideMoment(m moment.Moment) moment.Moment {
	plain := m
	switch {
	case m.SQL:
		m.Text = sqlString().ReplaceAllStringFunc(m.Text, c.hideString)
		m.Text = longNumber().ReplaceAllStringFunc(m.Text, c.Hide)
	case m.Verb == moment.Send && !m.Rest:
		c.hidePath(m.Text) // a key is a name too
		m.Text, m.Title = c.hideArguments(m.Text), c.hideArguments(m.Title)
	default:
		m.Text = c.Hide(m.Text)
	}
	if inSQLite := m.Provisional || m.Commits(); m.Verb != moment.Send && !inSQLite {
		m.Target, m.From = c.hidePath(m.Target), c.hidePath(m.From)
	}
	if m.Text != plain.Text || m.Title != plain.Title || m.Target != plain.Target {
		m.Plain = cmp.Or(m.Plain, &plain)
	}
	return m
}

func (c *Catalog) hideString(quoted string) string {
	text, cutOff := strings.Trim(quoted, "'"), !strings.HasSuffix(quoted, "'")
	isUnknown := !c.Complete() || cutOff && c.Populated()
	if c.mayBeCopied(text) || isUnknown && c.mayBePrivate(text) {
		return "'" + placeholder(text) + "'"
	}
	return c.Hide(quoted)
}

func (c *Catalog) hideArguments(request string) string {
	command, _, _ := strings.Cut(request, " ")
	return command + c.Hide(request[len(command):])
}
