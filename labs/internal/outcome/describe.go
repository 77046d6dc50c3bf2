package outcome

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/footprint"
)

// longestValue is in characters.
const longestValue = 40

var maskedToken = lazy.Regexp(`\x00\[[\d ]*\]`)

// counts returns how many rows like r the two runs have.
func (c *comparison) counts(r *row) (want, got int) {
	count := func(s *state) (n int) {
		for _, o := range s.rows[r.place] {
			if r.mentions == nil || o.owner == r.owner {
				n++
			}
		}
		return n
	}
	return count(c.want), count(c.got)
}

func (c *comparison) describeCount(r *row) string {
	want, got := c.counts(r)
	name := r.place.Name
	isExtra := slices.Contains(c.got.rows[r.place], r)
	kind := c.table(r.place).Kind
	switch to := strings.TrimPrefix(name, history.EventsTo); {
	case kind == labs.ProbeSent && isExtra:
		return fmt.Sprintf("%s has got an event that it does not get without the fault%s", to, c.describeNews(r))
	case kind == labs.ProbeSent:
		return fmt.Sprintf("an event to %s is missing", to)
	case kind == labs.ProbeMock:
		return fmt.Sprintf("%s has carried out %s, not %d", name, footprint.Count(got, "request"), want)
	case isExtra && c.untouched(r):
		return fmt.Sprintf("%s still has %s that should be gone", name, footprint.Count(max(1, got-want), footprint.Noun(kind)))
	case r.untouched:
		return fmt.Sprintf("%s has lost %s that should have stayed", name, footprint.Count(max(1, want-got), footprint.Noun(kind)))
	case got == 0:
		return fmt.Sprintf("%s has no %s", name, footprint.Noun(kind))
	}
	return fmt.Sprintf("%s has %s, not %d", name, footprint.Count(got, footprint.Noun(kind)), want)
}

// describeNews says how an unexpected event differs from the usual one.
func (c *comparison) describeNews(r *row) string {
	pairs, _, _ := pairUp([]*row{r}, c.want.rows[r.place])
	for _, column := range slices.Sorted(maps.Keys(r.masked)) {
		if pairs != nil && pairs[0][1].masked[column] != r.masked[column] {
			return ": " + column + " " + c.contrast(pairs[0][1], r, column)
		}
	}
	return ""
}

func (c *comparison) describeValue(want, got *row, column string) string {
	if column == bytesColumn {
		return "the binary content of " + got.place.Name + " differs"
	}
	return firstSlot(got.place, column).String() + " " + c.contrast(want, got, column)
}

// contrast cuts two long values just before the place where they differ.
func (c *comparison) contrast(want, got *row, column string) string {
	shown := func(r *row) []rune {
		value := r.Values[column]
		if len(value) > longestValue && want.masked[column] != got.masked[column] { // the cut must not land on the noise
			value = maskedToken().ReplaceAllString(r.masked[column], "*")
		}
		return []rune(c.Hide(column, value))
	}
	is, usual := shown(got), shown(want)
	common := 0
	for common < min(len(is), len(usual)) && is[common] == usual[common] {
		common++
	}
	cut := func(value []rune) string {
		if max(len(is), len(usual)) > longestValue && common > longestValue/2 {
			value = append([]rune("…"), value[common-longestValue/4:]...)
		}
		if len(value) > longestValue {
			return string(value[:longestValue]) + "…"
		}
		return cmp.Or(string(value), "empty")
	}
	return fmt.Sprintf("is %s, not %s", cut(is), cut(usual))
}
