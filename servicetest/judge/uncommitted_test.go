package judge

import (
	"testing"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestAWriteLockAloneAccusesNoProgram(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		audited []string
		want    bool
	}{
		"nothing is stored":       {nil, true},
		"the last row is missing": {[]string{"order-1", "order-2"}, true},
		"all rows are there":      {[]string{"order-1", "order-2", "order-3"}, false},
		"a total":                 {[]string{"many"}, false},
	} {
		stored := &compare.Changes{Numbers: []string{"1", "2", "3"}}
		for _, id := range c.audited {
			row := store.Row{Values: map[string]string{"id": id}}
			stored.Tables.Add(compare.TableID{Store: "shop.db", Name: "audit"}, compare.Table{After: []store.Row{row}})
		}
		if got := hasChanged(history.Uncommitted{Place: "shop.db", Locked: true}, stored, "3"); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
