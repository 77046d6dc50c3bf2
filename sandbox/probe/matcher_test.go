package probe

import (
	"encoding/hex"
	"maps"
	"strconv"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/scenario"
)

func TestCount(t *testing.T) {
	a, b := strconv.FormatInt(scenario.FreshNumber(), 10), strconv.FormatInt(scenario.FreshNumber()+1000, 10)
	for name, c := range map[string]struct {
		template, rows string
		want           map[string]int
	}{
		"a row for each time":             {"o-{n}", "o-A\no-B\nA", map[string]int{a: 2, b: 1}},
		"a record names it twice":         {"o-{n}", `{"id": A, "key": "o-A"}`, map[string]int{a: 1}},
		"a list on a single line":         {"o-{n}", "o-A o-B o-A", map[string]int{a: 2, b: 1}},
		"a part of a longer number":       {"o-{n}", "7A A0", map[string]int{}},
		"after an escape in a URL":        {"{n}", "Order%20A\n%22A%22\n%c2%a0A\n%2520A", map[string]int{a: 4}},
		"after an escape in a string":     {"{n}", "\\u0022A\n\\u00a0A\n\\x20A\n\\042A", map[string]int{a: 4}},
		"after an escape in a mail":       {"{n}", "Order=20A", map[string]int{a: 1}},
		"after a sign that is no escape":  {"{n}", "%A\nid=A", map[string]int{a: 2}},
		"a longer number after an escape": {"{n}", "%207A \\u00227A", map[string]int{}},
		"a template that has digits":      {"000{n}", "000A", map[string]int{a: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			m := NewMatcher(&scenario.Scenario{Message: c.template})
			m.Add(a)
			m.Add(b)
			rows := strings.Split(strings.NewReplacer("A", a, "B", b).Replace(c.rows), "\n")
			if got := m.Count(rows); !maps.Equal(got, c.want) {
				t.Errorf("the counts are %v, want %v", got, c.want)
			}
		})
	}
}

func TestUUIDsAsTextAndAsBytes(t *testing.T) {
	sc := &scenario.Scenario{Message: "{uuid}"}
	m, id := NewMatcher(sc), string(sc.Generate("1", 496160995).Body)
	m.Add("496160995")
	compact := strings.ReplaceAll(id, "-", "")
	raw, err := hex.DecodeString(compact)
	if got := m.Count([]string{id, strings.ToUpper(compact), string(raw), ""}); err != nil || got["496160995"] != 3 {
		t.Errorf("counted %v, %v", got, err)
	}
}
