package compare

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// longestRow is in characters.
const longestRow = 120

// longestShown is in bytes. A longer value says nothing about its row at a glance.
const longestShown = 4096

var maskedToken = lazy.Regexp(`\x00\[[\d ]*\]`)

// tally counts the rows of each message in a table.
type tally struct {
	want, got map[string]int
	allOwned  bool
}

func (c *comparison) tallyOf(p TableID) *tally {
	if t := c.tallies[p]; t != nil {
		return t
	}
	byOwner := func(rows []*row) map[string]int {
		counts := map[string]int{}
		for _, r := range rows {
			counts[r.owner]++
		}
		return counts
	}
	if c.tallies == nil {
		c.tallies = map[TableID]*tally{}
	}
	c.tallies[p] = &tally{byOwner(c.want.rows[p]), byOwner(c.got.rows[p]), allOwned(c.want.rows[p], c.got.rows[p])}
	return c.tallies[p]
}

// countsByMessage reports whether to count only the rows of r's message, instead of the whole table.
func (c *comparison) countsByMessage(r *row) bool {
	t := c.tallyOf(r.place)
	return r.mentions != nil || t.want[r.owner] > 0 && t.allOwned
}

// counts returns how many rows like r the two runs have.
func (c *comparison) counts(r *row) (want, got int) {
	if t := c.tallyOf(r.place); c.countsByMessage(r) {
		return t.want[r.owner], t.got[r.owner]
	}
	return len(c.want.rows[r.place]), len(c.got.rows[r.place])
}

func (c *comparison) describeCount(r *row, isExtra bool) string {
	want, got := c.counts(r)
	name := r.place.Name
	kind := c.table(r.place).Kind
	switch to := strings.TrimPrefix(name, history.EventsTo); {
	case kind == scenario.ProbeSent && isExtra:
		return fmt.Sprintf("%s has got an event that it does not get without the fault%s", to, c.describeNews(r))
	case kind == scenario.ProbeSent:
		return fmt.Sprintf("an event to %s is missing", to)
	case want == got && !c.untouched(r):
		return fmt.Sprintf("the content of %s is not the same as without the fault", name)
	case kind == scenario.ProbeMock:
		return fmt.Sprintf("%s has carried out %s, not %d", name, store.Count(got, c.noun(r)), want)
	case isExtra && c.untouched(r):
		return fmt.Sprintf("%s still has %s that should be gone", name, store.Count(max(1, got-want), store.Noun(kind)))
	case r.untouched:
		return fmt.Sprintf("%s has lost %s that should have stayed", name, store.Count(max(1, want-got), store.Noun(kind)))
	case got == 0 && len(c.got.rows[r.place]) == len(c.want.rows[r.place]): // the row of another message has taken its place
		return fmt.Sprintf("%s has no %s for this message", name, store.Noun(kind))
	case got == 0:
		return fmt.Sprintf("%s has no %s", name, store.Noun(kind))
	}
	return fmt.Sprintf("%s has %s, not %d", name, store.Count(got, store.Noun(kind)), want)
}

// describeNews says how an unexpected event differs from the usual one.
func (c *comparison) describeNews(r *row) string {
	if _, binary := r.Values[bytesColumn]; binary { // it has no fields to name
		return ""
	}
	pairs, _, _ := pairUp([]*row{r}, c.want.rows[r.place])
	for _, column := range slices.Sorted(maps.Keys(r.masked)) {
		if pairs != nil && pairs[0][1].masked[column] != r.masked[column] {
			usual, is := c.contrast(pairs[0][1], r, column)
			return fmt.Sprintf(": %s is %s, not %s", column, is, usual)
		}
	}
	return ""
}

// describeValue returns the text of a difference in a column, and its two values.
func (c *comparison) describeValue(want, got *row, column string) (text, usual, is string) {
	if column == bytesColumn {
		return "the binary content of " + got.place.Name + " differs", "", ""
	}
	usual, is = c.contrast(want, got, column)
	if text = fmt.Sprintf("%s is %s, not %s", firstSlot(got.place, column), is, usual); got.place.isEvents() {
		return text, column + ": " + usual, column + ": " + is // the place does not name the field
	}
	return text, usual, is
}

func (c *comparison) contrast(want, got *row, column string) (usual, is string) {
	unmasked := func(r *row) string {
		if len(r.Values[column]) > store.LongestValue && want.masked[column] != got.masked[column] { // the cut must not land on the noise
			return maskedToken().ReplaceAllString(r.masked[column], "*")
		}
		return r.Values[column]
	}
	was := want.was[column]
	if isAssigned := c.isOfMessage(want.Values[column]); isAssigned { // so the column is no total
		was = ""
	}
	usual, is = store.HidePair(func(value string) string { return c.Hide(column, value) }, was, unmasked(want), unmasked(got))
	return store.Contrast(printable(usual, want.Values[column]), printable(is, got.Values[column]))
}

// printable returns the text that is shown for a value, or describes the value if that text is binary.
func printable(shown, value string) string {
	if isBinary([]byte(shown)) {
		return fmt.Sprintf("%d bytes with the checksum %.8s", len(value), digestOf([]byte(value)))
	}
	return shown
}

// describeRow returns the values of a row that come from its message, beginning with those that name it. Any other value
// may be a copy of the user's data.
func (c *comparison) describeRow(r *row) string {
	var naming, others []string
	_, binary := r.Values[bytesColumn]
	for _, column := range slices.Sorted(maps.Keys(r.masked)) {
		value := strings.TrimRight(r.Values[column], " ") // a CHAR column is padded
		field := func() string { return column + ": " + c.Hide(column, value) }
		switch {
		case column == bytesColumn, value == "", len(value) > longestShown, maskedToken().MatchString(r.masked[column]):
		case r.owner != "" && strings.Contains(value, r.owner):
			naming = append(naming, field())
		case binary: // a stray word says nothing about the event
		case c.isOfMessage(value):
			others = append(others, field())
		}
	}
	text := []rune(strings.Join(append(naming, others...), ", "))
	switch {
	case len(text) == 0:
		return "(" + store.Count(1, c.noun(r)) + ")"
	case len(text) > longestRow:
		text = append(text[:longestRow], '…')
	}
	return "{" + string(text) + "}"
}

func (c *comparison) noun(r *row) string {
	switch kind := c.table(r.place).Kind; kind {
	case scenario.ProbeSent:
		return "event"
	case scenario.ProbeMock:
		if r.Values["request"] == operation.Mail {
			return "mail"
		}
		return "request"
	default:
		return store.Noun(kind)
	}
}

// isOfMessage reports whether the test has sent a value. Samples have no template.
func (c *comparison) isOfMessage(value string) bool {
	has := func(body string) bool { return strings.Contains(body, value) }
	return has(c.Message) || slices.ContainsFunc(c.want.Bodies, has)
}
