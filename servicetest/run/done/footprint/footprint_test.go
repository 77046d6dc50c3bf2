package footprint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/sandbox/store"
)

// at returns a snapshot of rows such as "orders id=1 ref=m1". The messages are m1 to m9, and items.order refers to orders.id.
func at(rows ...string) Snapshot {
	var tables []store.Table
	for _, text := range rows {
		words, row := strings.Fields(text), store.Row{Values: map[string]string{}}
		for _, pair := range words[1:] {
			column, value, _ := strings.Cut(pair, "=")
			row.Values[column] = value
		}
		_, row.Expires = row.Values["ttl"]
		i := slices.IndexFunc(tables, func(t store.Table) bool { return t.Name == words[0] })
		if row.Key = row.Values["id"]; i < 0 {
			i, tables = len(tables), append(tables, store.Table{Store: "db", Name: words[0]})
		}
		if tables[i].Rows = append(tables[i].Rows, row); words[0] == "items" {
			tables[i].References = []store.Reference{{Columns: []string{"order"}, Table: "orders", To: []string{"id"}}}
		}
	}
	return Sort(tables, func(text string) map[string]int {
		found := map[string]int{}
		for _, number := range regexp.MustCompile(`m\d`).FindAllString(text, -1) {
			found[number] = 1
		}
		return found
	})
}

// after returns the rows of the messages m1 to mN. $ stands for a message's digit.
func after(n int, each ...string) (rows []string) {
	for i := range n {
		for _, row := range each {
			rows = append(rows, strings.ReplaceAll(row, "$", fmt.Sprint(i+1)))
		}
	}
	return rows
}

// baselineOf returns a baseline run of three messages. state gives the rows after some messages.
func baselineOf(state func(n int) []string) Baseline {
	return Baseline{
		Numbers: []string{"m1", "m2", "m3"}, Settled: at(state(3)...), Idle: new(Idle),
		Singles: []Single{
			{Number: "m2", Looks: []Snapshot{at(state(1)...), at(state(2)...)}},
			{Number: "m3", Looks: []Snapshot{at(state(2)...), at(state(3)...)}},
		},
		Exempt: func(p TableID, column string) bool { return p.with(column) == "orders.tries" },
	}
}

func TestCompare(t *testing.T) {
	usual := []string{"orders id=$ ref=m$ status=paid sum=25 owner=a tries=1 day=2026-01-01", "items order=$"}
	const right = "orders id=5 ref=m5 status=paid sum=25 owner=c tries=3 day=2026-01-02"
	for name, c := range map[string]struct {
		rows  []string
		times int
		text  string
	}{
		"masked values": {[]string{right, "items order=5"}, 1, ""},
		"no child":      {[]string{right}, 0, "items"},
		"two children":  {[]string{right, "items order=5", "items order=5"}, 2, "items"},
		"wrong text":    {[]string{right + " status=hunter", "items order=5"}, 0, "orders.status"},
		"added thrice":  {[]string{right + " sum=75", "items order=5"}, 3, "orders.sum"},
		"left over":     {[]string{right, "items order=5", "holds ref=m5"}, 1, "holds"},
	} {
		f := Learn(baselineOf(func(n int) []string { return after(n, usual...) }))
		f.Confirm(at(after(4, usual[0]+" owner=b", usual[1])...), "m4")
		r := f.Compare(at(c.rows...), "m5")
		text := strings.Join(r.Differences, " ")
		if r.Times != c.times || text != c.text {
			t.Errorf("%s: %d times and %q, want %d and %q", name, r.Times, text, c.times, c.text)
		}
	}
}

func TestSeededRowIsNoWork(t *testing.T) {
	b := baselineOf(func(n int) []string { return after(n, "wallets ref=m$ balance=75") })
	b.Singles[0].Seeded = at("wallets ref=m2 balance=100")
	f := Learn(b)
	f.Confirm(b.Settled, "m3")
	for balance, times := range map[string]int{"100": 0, "75": 1, "50": 2} {
		if r := f.Compare(at("wallets ref=m5 balance="+balance), "m5"); r.Times != times || r.Begun != (times > 0) {
			t.Errorf("a balance of %s gives %+v", balance, r)
		}
	}
}

func TestOldRowsMayMoveOrExpire(t *testing.T) {
	for name, c := range map[string]struct {
		later []string
		calm  bool
		times int
	}{
		"archived":          {after(3, "archive ref=m$"), false, 1},
		"purged":            {nil, true, 1},
		"erased by a fault": {nil, false, 0},
	} {
		b := baselineOf(func(n int) []string { return after(n, "orders ref=m$") })
		f := Learn(b)
		f.Compare(b.Settled, "m1")
		f.Age(at(c.later...), b.Numbers, c.calm)
		if got, never := f.Compare(at(c.later...), "m1").Times, f.Compare(at(c.later...), "m5").Times; got != c.times || never != 0 {
			t.Errorf("%s: an old message counts %d times, and a missing one %d", name, got, never)
		}
	}
}

func TestARowOnItsWayHasNotMoved(t *testing.T) {
	b := baselineOf(func(n int) []string { return after(n, "orders ref=m$") })
	b.Singles[1].Looks = slices.Insert(b.Singles[1].Looks, 1, at("inbox ref=m3"))
	f := Learn(b)
	f.Age(at("inbox ref=m4"), []string{"m4"}, true)
	if r := f.Compare(at("orders ref=m4", "inbox ref=m5"), "m5"); r.Times != 0 {
		t.Errorf("a message that waits in the inbox gives %+v", r)
	}
}

func TestTransit(t *testing.T) {
	b := baselineOf(func(n int) []string { return after(n, "markers ref=m$") })
	b.Singles[1].Looks = slices.Insert(b.Singles[1].Looks, 1, at("inbox ref=m3"))
	b.Settled = at() // a timer has purged the markers
	data, err := Learn(b).Save()
	if err != nil {
		t.Fatal(err)
	}
	f, err := Load(data, b.Exempt)
	if err != nil {
		t.Fatal(err)
	}
	for row, want := range map[string]bool{"inbox ref=m5": true, "inbox ref=m4": false, "markers ref=m5": false} {
		if got := f.InTransit(at(row), "m5"); got != want {
			t.Errorf("%s: in transit is %t", row, got)
		}
	}
}

func TestAsideNeedsTheBodyInANewPlace(t *testing.T) {
	b := baselineOf(func(n int) []string { return after(n, "orders ref=m$") })
	b.Singles[1].Looks = slices.Insert(b.Singles[1].Looks, 1, at("inbox ref=m3 sum=25"))
	m := Message{Number: "m5", Body: `{"ref": "m5", "sum": 25}`, Moved: func(string) bool { return false }, InQueue: func(TableID) bool { return false }}
	for row, want := range map[string]bool{"later body.ref=m5 body.sum=25": true, "dead text=m5": false, "errors line=dropping:{ref:m5,sum:25}": false, "inbox ref=m5 sum=25": false} {
		if got := Learn(b).IsAside(at(row), m); got != want {
			t.Errorf("%s: set aside: %t, want %t", row, got, want)
		}
	}
}

func TestIdleTellsLateWorkFromHeartbeats(t *testing.T) {
	var idle Idle
	for i, status := range []string{"created", "created", "paid", "paid", "paid"} {
		idle.Add(at("orders ref=m1 status="+status, fmt.Sprint("workers beats=", i)))
	}
	if late := idle.Late(func(TableID, string) bool { return false }); late != 2 {
		t.Errorf("the last work came at look %d, want 2", late)
	}
}
