package footprint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/labs/internal/store"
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
		Hide:   func(_, value string) string { return strings.ReplaceAll(value, "hunter", "***") },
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
		"no child":      {[]string{right}, 0, "items has no row"},
		"two children":  {[]string{right, "items order=5", "items order=5"}, 2, "items has 2 rows, not 1"},
		"wrong text":    {[]string{right + " status=hunter", "items order=5"}, 0, "orders.status is ***, not paid"},
		"added thrice":  {[]string{right + " sum=75", "items order=5"}, 3, "orders.sum is 75, not 25"},
		"left over":     {[]string{right, "items order=5", "holds ref=m5"}, 1, "holds has 1 row, and none without a fault"},
	} {
		f := Learn(baselineOf(func(n int) []string { return after(n, usual...) }))
		f.Confirm(at(after(4, usual[0]+" owner=b", usual[1])...), "m4")
		r, text := f.Compare(at(c.rows...), "m5"), ""
		for _, d := range r.Differences {
			text += d.Text
		}
		if r.Times != c.times || text != c.text {
			t.Errorf("%s: %d times and %q, want %d and %q", name, r.Times, text, c.times, c.text)
		}
	}
}

func TestUnequalRowsAreReportedAndACursorIsNot(t *testing.T) {
	f := Learn(baselineOf(func(n int) []string {
		return append(after(n, "orders ref=m$"), "orders ref=m1", fmt.Sprint("cursor last=m", n))
	}))
	if len(f.Uneven) != 1 || f.Uneven[0].Place != "orders" {
		t.Errorf("the uneven places are %+v", f.Uneven)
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
	f, err := Load(data, b)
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
	for row, want := range map[string]string{"later body.ref=m5 body.sum=25": "later", "dead text=m5": "", "errors line=dropping:{ref:m5,sum:25}": "", "inbox ref=m5 sum=25": ""} {
		if got := Learn(b).Aside(at(row), m); got != want {
			t.Errorf("%s: set aside in %q, want %q", row, got, want)
		}
	}
}

func TestAudit(t *testing.T) {
	once, twice := Period{Least: 1, Most: 1}, Period{Least: 1, Most: 2, Repeats: 1}
	for name, c := range map[string]struct {
		steps   []int // the total after each period
		periods []Period
		offset  bool
		want    string
	}{
		"right":              {steps: []int{1, 2}, periods: []Period{once, once}},
		"late":               {steps: []int{0, 2}, periods: []Period{once, once}},
		"a known duplicate":  {steps: []int{1, 3}, periods: []Period{twice, once}},
		"an offset":          {steps: []int{1, 3}, periods: []Period{once, once}, offset: true},
		"repeated":           {steps: []int{1, 3}, periods: []Period{once, once}, want: "1: stats.n rose by 2 for 1 message, and by 1 without a fault"},
		"after a loss":       {steps: []int{0, 2}, periods: []Period{{Most: 1}, once}, want: "1: stats.n rose by 2 for 1 message, and by 1 without a fault"},
		"missed":             {steps: []int{0, 1}, periods: []Period{once, once}, want: "0: stats.n did not change for 1 message, and rose by 1 without a fault"},
		"a failed request":   {steps: []int{1}, periods: []Period{{}}, want: "0: stats.n rose by 1 although no message was done"},
		"a count of batches": {steps: []int{1}, periods: []Period{{Least: 6, Most: 6, Faultless: true}}, want: "without any fault, stats.n rose by 1 for 6 messages"},
	} {
		state := func(n int) []string { return []string{fmt.Sprint("stats n=", n)} }
		totals, _ := Totals(baselineOf(state), Ties{})
		for _, n := range c.steps {
			closing := Closing{Snapshot: at(state(3 + n)...), Offsets: []float64{}}
			if c.offset {
				closing.Offsets = []float64{float64(3 + n)}
			}
			totals[0].Close(closing)
		}
		var got string
		found, gap := totals[0].Audit(c.periods)
		for i, d := range found {
			got += fmt.Sprint(i, ": ", d.Text)
		}
		if gap != nil {
			got = gap.Why
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestTransferHasATotalForEachAccount(t *testing.T) {
	totals, _ := Totals(baselineOf(func(n int) []string {
		return []string{fmt.Sprint("accounts id=1 sum=", -0.1*float64(n)), fmt.Sprint("accounts id=2 sum=", 0.1*float64(n))}
	}), Ties{})
	if got := fmt.Sprint(totals); got != "[accounts.sum of row 1 -0.1 accounts.sum of row 2 +0.1]" {
		t.Errorf("the totals are %s", got)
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

func TestTotalsInDisguise(t *testing.T) {
	for name, state := range map[string]func(n int) []string{
		"named accounts": func(n int) []string {
			return []string{fmt.Sprint("accounts id=ann sum=", n/2*100), fmt.Sprint("accounts id=bob sum=", (n+1)/2*100)}
		},
		"money":       func(n int) []string { return []string{fmt.Sprintf("accounts sum=$1,%d00.00", n)} },
		"like a time": func(n int) []string { return []string{fmt.Sprintf("accounts sum=1800000%d00 at=180000000%[1]d", n)} },
		"beside a tick": func(n int) []string {
			return []string{fmt.Sprint("accounts id=1 sum=", n*100), fmt.Sprint("accounts id=9 sum=", n*n)}
		},
	} {
		b := baselineOf(state)
		b.Idle.Add(at("accounts id=9 sum=1"))
		b.Idle.Add(at("accounts id=9 sum=2"))
		if totals, uneven := Totals(b, Ties{Values: []float64{100}}); fmt.Sprint(totals) != "[accounts.sum +100]" || uneven != nil {
			t.Errorf("%s: the totals are %s, and the gaps %+v", name, totals, uneven)
		}
	}
}

func TestValueThatChangesForGoodIsReportedAndNotBlamed(t *testing.T) {
	b := baselineOf(func(n int) []string { return after(n, "orders ref=m$ tier=silver") })
	f, later := Learn(b), at("orders ref=m4 tier=gold", "orders ref=m5 tier=gold")
	f.Confirm(b.Settled, "m3")
	if f.Drift(later, "m5"); f.Compare(later, "m4").Times != 1 || len(f.Uneven) != 1 {
		t.Errorf("the result is %+v, and the gaps are %+v", f.Compare(later, "m4"), f.Uneven)
	}
}

func TestTotalWithATimeToLive(t *testing.T) {
	state := func(n int) []string {
		if n == 0 {
			return nil
		}
		return []string{fmt.Sprint("revenue ttl id=today sum=", 100*n), fmt.Sprint("limit ttl id=minute calls=", n)}
	}
	for name, c := range map[string]struct{ first, second, wrong int }{
		"right": {4, 5, 0}, "repeated": {4, 6, 1}, "missed": {4, 4, 1}, "expired": {0, 1, 0}, "begun anew": {1, 2, 0}, "a cache": {0, 5, 0},
	} {
		totals, _ := Totals(baselineOf(state), Ties{Values: []float64{100}})
		if fmt.Sprint(totals) != "[revenue.sum +100]" {
			t.Fatalf("the totals are %s", totals)
		}
		totals[0].Close(Closing{Snapshot: at(state(c.first)...)})
		totals[0].Close(Closing{Snapshot: at(state(c.second)...)})
		if found, _ := totals[0].Audit(slices.Repeat([]Period{{Least: 1, Most: 1}}, 2)); len(found) != c.wrong {
			t.Errorf("%s: the differences are %+v", name, found)
		}
	}
}

func TestRandomSeedIsReported(t *testing.T) {
	b := baselineOf(func(n int) []string { return after(n, "wallets ref=m$ balance=$25") })
	b.Singles[0].Seeded, b.Singles[1].Seeded = at("wallets ref=m2 balance=250"), at("wallets ref=m3 balance=350")
	if gaps := Learn(b).Uneven; len(gaps) != 1 || gaps[0].Place != "wallets.balance" || !gaps[0].Counts {
		t.Errorf("the gaps are %+v", gaps)
	}
}
