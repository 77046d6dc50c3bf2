package older

import (
	"slices"
	"strings"
	"unicode"

	"github.com/mqlab/mqlab/internal/lazy"
)

// Row is an older row.
type Row struct {
	Table *Table
	Text  string // as probe.Walk has it
	// InMessage is set if the test's message names the row, as an order names its product.
	InMessage bool
}

// Value is a value in the older rows of a table.
type Value struct {
	Text string
	Row  *Row // the only row that has the value, or nil
}

var (
	word = lazy.Regexp(`[\pL\pN]+`)
	// notText matches numbers, times and truth values, which unrelated rows share by chance.
	notText = lazy.Regexp(`^([\PLTZ]*(UTC)?|(?i:null|true|false|.))$`)
	// jsonToken matches a string, with the colon that makes it a name, or a number.
	jsonToken = lazy.Regexp(`"((?:[^"\\]|\\.)*)"(\s*:)?|-?\d[\d.]*`)
)

// IsText reports whether a value is more than a number or a time.
func IsText(value string) bool { return !notText().MatchString(value) }

// valuesOf returns the columns of a row, with JSON taken apart. A name in JSON is a value only if it looks like an ID.
func valuesOf(row string) (values []string) {
	for column := range strings.SplitSeq(row, "\t") {
		if !strings.Contains(column, `"`) {
			values = append(values, column)
			continue
		}
		for _, token := range jsonToken().FindAllStringSubmatch(column, -1) {
			switch whole, text, isName := token[0], token[1], token[2] != ""; {
			case whole[0] != '"':
				values = append(values, whole)
			case !isName, strings.ContainsAny(text, "0123456789@"):
				values = append(values, text)
			}
		}
	}
	return values
}

// Add learns some rows of a table.
func (c *Catalog) Add(t *Table, rows []string) {
	values, size := map[string]*Value{}, 0
	for _, text := range rows {
		row := &Row{Table: t, Text: text}
		size += len(text)
		for _, value := range valuesOf(text) {
			value = strings.TrimFunc(value, separates)
			switch known := values[value]; {
			case known != nil && known.Row != row:
				known.Row = nil
			case known == nil && value != "" && !c.ours(value):
				values[value] = &Value{Text: value, Row: row}
			}
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.size, c.partial = c.size+size, c.partial || !t.Complete
	for text, v := range values {
		first := word().FindString(text)
		c.values[first] = append(c.values[first], v)
	}
	for _, found := range c.find(c.message) {
		if found.Row != nil {
			found.Row.InMessage = true
		}
	}
}

// occurrence is a value at a position of a text.
type occurrence struct {
	*Value
	at int
}

// find returns the values that a text has as whole words, in their order. It needs the lock.
func (c *Catalog) find(text string) (found []occurrence) {
	if len(c.values) == 0 {
		return nil
	}
	for _, span := range word().FindAllStringIndex(text, -1) {
		for _, v := range c.values[text[span[0]:span[1]]] {
			rest, begins := strings.CutPrefix(text[span[0]:], v.Text)
			if begins && (rest == "" || strings.IndexFunc(rest, separates) == 0) {
				found = append(found, occurrence{v, span[0]})
			}
		}
	}
	return found
}

func separates(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsNumber(r) }

// Keys returns the values in a text that identify an older row.
func (c *Catalog) Keys(text string) (keys []*Value) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, found := range c.find(text) {
		if found.Row != nil && !slices.Contains(keys, found.Value) {
			keys = append(keys, found.Value)
		}
	}
	return keys
}
