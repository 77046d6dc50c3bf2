package footprint

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func anyTies() Ties { return Ties{Values: []float64{7}, Probed: func(TableID) bool { return true }} }

func TestEveryChangeIsComparedOrAGap(t *testing.T) {
	orders := func(n int, more ...string) []string { return append(after(n, "orders ref=m$"), more...) }
	stocked := func(n int) []string { return orders(n, "stock id=a left=9") }
	for name, c := range map[string]struct {
		state          func(n int) []string
		midway, end    []string
		compared, gaps string
	}{
		"a total":      {state: func(n int) []string { return orders(n, fmt.Sprint("stock id=a left=", 9-n)) }, compared: "orders stock"},
		"beside it":    {state: func(n int) []string { return orders(n, fmt.Sprint("stock id=a left=", 9-n, " turn=x", n)) }, compared: "orders stock", gaps: "stock.turn"},
		"an outbox":    {state: stocked, midway: append(stocked(3), "outbox ref=m3"), end: stocked(5), compared: "orders outbox"},
		"given back":   {state: stocked, midway: orders(3, "stock id=a left=8"), end: stocked(5), compared: "orders stock"},
		"given twice":  {state: stocked, midway: orders(3, "stock id=a left=8"), end: orders(5, "stock id=a left=10"), compared: "orders stock", gaps: "stock.left"},
		"a hash chain": {state: func(n int) []string { return orders(n, fmt.Sprint("chain id=a hash=x", n)) }, compared: "orders", gaps: "chain"},
		"overwritten":  {state: func(n int) []string { return orders(n, fmt.Sprint("latest id=a ref=m", n)) }, compared: "orders", gaps: "latest"},
		"expiring":     {state: func(n int) []string { return orders(n, after(n, "carts ref=m$ ttl=")...) }, compared: "orders", gaps: "carts"},
		"shards":       {state: func(n int) []string { return []string{"a ref=m1", "b ref=m2", "a ref=m3"}[:n] }, gaps: "a b"},
	} {
		b := baselineOf(c.state)
		if c.midway != nil {
			b.Singles[1].Looks = slices.Insert(b.Singles[1].Looks, 1, at(c.midway...))
		}
		totals, uneven := Totals(b, anyTies())
		coverage := Learn(b).Cover(totals, uneven, "queue")
		var gaps []string
		for _, gap := range coverage.Gaps(at(c.end...)) {
			gaps = append(gaps, gap.Place)
		}
		if compared := coverage.Compared(); strings.Join(compared, " ") != c.compared || strings.Join(gaps, " ") != c.gaps {
			t.Errorf("%s: compared %q with the gaps %q, want %q and %q", name, compared, gaps, c.compared, c.gaps)
		}
	}
}

// Three payments are made, and all later ones are refused.
func TestOpening(t *testing.T) {
	for credit, lost := range map[string]int{"0": 0, "7": 1} { // used up, or overwritten in the burst
		end := at(append(after(3, "pay ref=m$ state=paid"), "pay ref=m4 state=no", "pay ref=m5 state=no", "bank id=a credit="+credit)...)
		b := baselineOf(func(int) []string { return nil })
		b.Numbers, b.Settled = after(5, "m$"), end
		b.Singles = []Single{{Number: "m4", Looks: []Snapshot{end, end}}, {Number: "m5", Looks: []Snapshot{end, end}}}
		first := Single{Number: "m1", Looks: []Snapshot{at("bank id=a credit=21"), at("bank id=a credit=14", "pay ref=m1 state=paid")}}
		if gaps, differences := Opening(first, b, anyTies()); len(gaps) != 1 || len(differences) != lost {
			t.Errorf("a credit of %s gives %+v and %+v", credit, gaps, differences)
		}
	}
}

func TestBlank(t *testing.T) {
	b := baselineOf(func(n int) []string { return after(n, "orders ref=m$ state=new sum=5") })
	for row, blank := range map[string]bool{
		"orders ref= state=new sum=0": true, "orders ref=m4 state=new sum=null": true,
		"orders ref=m4 state=invalid sum=0": false, "orders ref= state=new body={half": false, "errors ref=": false,
	} {
		if got := Learn(b).Blank(at(), at(row), Message{Number: "m4", Body: "{half"}); (got != "") != blank {
			t.Errorf("%s: %q", row, got)
		}
	}
}

func TestEventsKeepTheirStableContent(t *testing.T) {
	events := func(number string, types ...string) (all Events) {
		for _, kind := range types {
			body := fmt.Sprintf(`{"type": %q, "order": {"id": %q}, "trace": "t%s", "day": "2027-01-0%d"}`, kind, number, number[1:], len(types))
			all = append(all, EventOf([]byte(body), number))
		}
		return all
	}
	stable := Stable([]Events{events("m1", "created", "paid"), events("m2", "paid", "created")})
	for types, want := range map[string]string{
		"created created paid": "",
		"paid paid":            "an event's type is paid, not created",
		"created updated paid": "an event's type is updated, not created",
	} {
		if got := stable.Differ(events("m3", strings.Fields(types)...), func(_, value string) string { return value }); got != want {
			t.Errorf("%s: %q, want %q", types, got, want)
		}
	}
}
