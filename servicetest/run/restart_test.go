package run

import (
	"testing"

	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/compare"
)

func TestErased(t *testing.T) {
	const first, second, next = "500000001", "500000002", "500000003"
	matcher := new(probe.Matcher)
	for _, number := range []string{first, second, next} {
		matcher.Add(number)
	}
	look := func(stored []string) *compare.Changes {
		changes := &compare.Changes{Numbers: []string{first, second}}
		for _, number := range stored {
			row := store.Row{Values: map[string]string{"id": "order-" + number}}
			changes.Tables.Add(compare.TableID{Name: "orders"}, compare.Table{After: []store.Row{row}})
		}
		return changes
	}
	for name, c := range map[string]struct {
		before, after []string
		want          bool
	}{
		"kept":                {[]string{first, second}, []string{first, second, next}, false},
		"dropped":             {[]string{first, second}, []string{next}, true},
		"only the latest one": {[]string{second}, []string{next}, false},
	} {
		if got := erased(look(c.before), look(c.after), matcher); (got != nil) != c.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
