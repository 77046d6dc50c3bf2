package older

import (
	"crypto/sha256"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
)

// A program may name a file or a key after a customer. Names lose their numbers on the way to a report; see
// moment.General. So the catalog remembers that general form of each value that it has met in a name.

// namePlaceholder has no digits, so that it stays the same in a general name.
func namePlaceholder(general string) string {
	const letters = "ghjklmnpqrstvwxz"
	sum := sha256.Sum256([]byte(general))
	return "<name " + string([]byte{letters[sum[0]>>4], letters[sum[0]&15], letters[sum[1]>>4], letters[sum[1]&15]}) + ">"
}

// hidePath replaces the known values in a name that the program has used. A plain word stays, because it is more
// likely the name of a folder.
func (c *Catalog) hidePath(name string) string {
	return c.replace(name, func(v *Value) string {
		if !c.isTelling(v) || constant().MatchString(v.Text) {
			return ""
		}
		general := moment.General(v.Text)
		if !IsText(general) {
			return general
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.inNames[general] = true
		return namePlaceholder(general)
	})
}

// HideName hides the copied values in the name of a file or a key, which may be in its general form.
func (c *Catalog) HideName(name string) string {
	name = c.hidePath(name)
	c.mu.Lock()
	defer c.mu.Unlock()
	longestFirst := func(a, b string) int { return len(b) - len(a) }
	for _, general := range slices.SortedFunc(maps.Keys(c.inNames), longestFirst) {
		name = strings.ReplaceAll(name, general, namePlaceholder(general))
	}
	return name
}

// identifying matches the parts of a key that name a person or a session, and no kind of data.
var identifying = lazy.Regexp(`[^:/{}|\s]+@[^:/{}|\s]+|[\w-]*\d[\w-]{5,}\d[\w-]*`)

// addKeys learns the names of older Redis keys. They belong to no row.
func (c *Catalog) addKeys(keys map[string]*Table) {
	known := map[string]bool{}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, key := range keys {
		for _, part := range identifying().FindAllString(key.Name, -1) {
			if part = strings.TrimFunc(part, separates); !known[part] && len(known) < mostRows {
				first := word().FindString(part)
				known[part], c.values[first] = true, append(c.values[first], &Value{Text: part})
			}
		}
	}
}
