package compare

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

const first, second = "500000001", "500000002"

// run builds an outcome that lasts ten minutes. Each line is a table's name and a row in JSON, with "-" before the name
// for the row's earlier state. $1 and $2 are the messages, $a and $b new UUIDs, $now and $month times, and $pid a process.
func run(n int, lines ...string) *Changes {
	began := time.Date(2026, 3, 1, 9, 7*n, 3*n, 0, time.UTC)
	o := &Changes{Numbers: []string{first, second}, Began: began, Ended: began.Add(10 * time.Minute), Processes: []int{4000 + n}}
	id := func(name string) string { return fmt.Sprintf("%s%07d-aaaa-4bbb-8ccc-dddddddddddd", name, n) }
	after := func(d time.Duration) string { return began.Add(d + time.Second).Format(time.RFC3339) }
	fill := strings.NewReplacer("$1", first, "$2", second, "$a", id("a"), "$b", id("b"), "$now", after(0),
		"$months", after(60*day), "$month", after(30*day), "$pid", fmt.Sprint(o.Processes[0]), "$s", map[int]string{2: "10"}[n])
	for _, line := range lines {
		name, body, _ := strings.Cut(fill.Replace(line), " ")
		name, earlier := strings.CutPrefix(name, "-")
		r := RowOf([]byte(body))
		r.Key, r.Expires = r.Values["key"], r.Values["ttl"] != ""
		t := Table{Kind: scenario.ProbeRedis, After: []store.Row{r}}
		switch {
		case earlier:
			t.Before, t.After = t.After, nil
		case name == "event":
			name, t.Kind, t.Repeats = history.EventsTo+"out", scenario.ProbeSent, true
		case name == "call":
			t.Kind = scenario.ProbeMock
		}
		o.Tables.Add(TableID{Store: "db", Name: name}, t)
	}
	return o
}

func noNoise() Noise {
	return Noise{Exempt: func(TableID, string) bool { return false }, Hide: func(_, value string) string { return value }}
}

// learned returns the noise of a program that leaves some lines. In its second run, $s moves a sequence by 100.
func learned(lines, onTheWay []string) Noise {
	plain := run(1, lines...)
	return noNoise().LearnPath([]*Changes{run(1, onTheWay...)}, plain).Learn(plain, run(2, lines...), Variation{Sequences: []int64{100}})
}

func describe(differences []Difference) string {
	var texts []string
	for _, d := range differences {
		sign := map[bool]string{true: "+", false: "-"}[d.Surplus] + map[Weight]string{Doubtful: "?", Bookkeeping: "b"}[d.Weight]
		texts = append(texts, sign+" "+d.Text)
	}
	return strings.Join(texts, "; ")
}

func TestCompare(t *testing.T) {
	t.Parallel()
	const order, stock = `orders {"id":"$1"}`, `-stock {"key":"s","left":9}`
	for name, c := range map[string]struct{ usual, onTheWay, got, want string }{
		"noise":               {usual: `t {"id":"$a","at":"$now","by":"w-$pid"}`, got: `t {"id":"$b","at":"$now","by":"w-$pid"}`},
		"lost":                {usual: order, want: "- orders has no entry"},
		"doubled":             {usual: order, got: order + "|" + order, want: "+ orders has 2 entries, not 1"},
		"not deleted":         {usual: `-sessions {"key":"7"}`, want: "- sessions still has 1 entry that should be gone"},
		"a total falls twice": {usual: stock + `|stock {"key":"s","left":8}`, got: stock + `|stock {"key":"s","left":7}`, want: "+ stock.left is 7, not 8"},
		"a second item from a pool": {
			usual: `-seats {"key":"a"}|-seats {"key":"b"}|seats {"key":"a","for":"$1"}|seats {"key":"b","for":"$2"}`,
			got: `-seats {"key":"a"}|-seats {"key":"b"}|-seats {"key":"c"}|` +
				`seats {"key":"a","for":"$1"}|seats {"key":"b","for":"$1"}|seats {"key":"c","for":"$2"}`,
			want: "+ the message has taken 2 entries of seats, not 1",
		},
		"given back twice": {
			usual: order, onTheWay: stock + `|stock {"key":"s","left":8}`, got: order + "|" + stock + `|stock {"key":"s","left":10}`,
			want: "+ stock.left is 10, not 9",
		},
		"as many other rows": {
			usual: `t {"u":"$a","n":1}|u {"id":"$a","m":"$1"}`, got: `t {"u":"$b","n":2}|u {"id":"$a","m":"$1"}`, want: "- the content of t is not the same",
		},
		"the row of an earlier message": {
			usual: `latest {"key":"k","m":"$2"}`, got: `latest {"key":"k","m":"$1"}`, want: "- latest has no entry for this message",
		},
		"an amount beside an ID": {usual: `f $a,100,$now`, got: `f $a,200,$now`, want: "- f.body is *,200,*, not *,100,*"},
		"a total in a column of IDs": {
			usual: `kv {"key":"last","v":"$a"}|kv {"key":"sum","v":1000000}`, got: `kv {"key":"last","v":"$a"}|kv {"key":"sum","v":2000000}`, want: "+ kv.v is 2000000",
		},
		"an ID with a dot":    {usual: `call <2026030109$pid.1@shop>`, got: `call <2026030109$pid.1@shop>`},
		"renewed twice":       {usual: `plan {"until":"$month"}`, got: `plan {"until":"$months"}`, want: "+ plan.until is"},
		"a date moves twice":  {usual: `loan {"due":"2026-03-01"}`, got: `loan {"due":"2026-03-02"}`, want: "+ loan.due is"},
		"a time is missing":   {usual: `t {"id":"$1","paid":"$now"}`, got: `t {"id":"$1","paid":null}`, want: "- t.paid is null"},
		"a gap in a sequence": {usual: `t {"id":$s1,"m":"$1"}|u {"t":$s1}`, got: `t {"id":2,"m":"$1"}|u {"t":2}`},
		"a wrong foreign key": {usual: `t {"id":$s1,"m":"$1"}|u {"t":$s1}`, got: `t {"id":2,"m":"$1"}|u {"t":1}`, want: "- t.id has an ID that does not match u.t"},
		"a repeated event":    {usual: `event {"id":"$a","m":"$1"}`, got: `event {"id":"$a","m":"$1"}|event {"id":"$b","m":"$1"}`},
		"an event with a fresh ID": {
			usual: `t {"id":"$a"}|event {"pay":"$a"}`, got: `t {"id":"$a"}|event {"pay":"$a"}|event {"pay":"$b"}`, want: "+ pay in the events to out has an ID",
		},
		"one of two equal events":           {usual: `event {"n":1}|event {"n":1}`, got: `event {"n":1}`, want: "- an event to out is missing"},
		"another event":                     {usual: `event {"m":"$1","is":"created"}`, got: `event {"m":"$1","is":"updated"}`, want: "- is in the events to out is updated, not created"},
		"a binary event":                    {usual: "event \x00created\x01$a", got: "event \x00updated\x01$a", want: "- body in the events to out is updated"},
		"a count of retries":                {usual: `t {"m":"$1","retries":0}`, got: `t {"m":"$1","retries":1}`, want: "+b t.retries is 1, not 0"},
		"a count that the reference writes": {usual: `t {"m":"$1","tries":1}`, got: `t {"m":"$1","tries":2}`, want: "+ t.tries is 2, not 1"},
		"a table of errors":                 {usual: order, got: order + `|errors {"m":"$1"}`, want: "+b errors has 1 entry"},
		"a row left on the way":             {usual: order, onTheWay: `outbox {"m":"$1"}`, got: order + `|outbox {"m":"$1"}`, want: "+ outbox has 1 entry"},
		"an extra call":                     {usual: order, got: order + `|call {"m":"$1"}`, want: "+ call has carried out 1 request"},
		"a placeholder for an ID": {
			usual: `t {"m":"$1","code":"$a"}`, onTheWay: `t {"m":"$1","code":"00000000-0000-0000-0000-000000000000"}`,
			got: `t {"m":"$1","code":"00000000-0000-0000-0000-000000000000"}`, want: "- t.code is 00000000",
		},
		"a word for an ID":      {usual: `t {"m":"$1","code":"$a"}`, got: `t {"m":"$1","code":"unknown"}`, want: "- t.code is unknown"},
		"a lock that expires":   {usual: order, got: order + `|lock {"key":"$1","ttl":1}`},
		"a missing cache entry": {usual: order + `|cache {"key":"$1","ttl":1}`, got: order, want: "-? cache has no entry"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := learned(lines(c.usual), lines(c.onTheWay))
			got := describe(n.Compare(run(3, lines(c.usual)...), run(4, lines(c.got)...), nil))
			if !strings.HasPrefix(got, c.want) || c.want == "" && got != "" || n.Gaps != nil {
				t.Errorf("got %q with the gaps %v, want %q", got, n.Gaps, c.want)
			}
		})
	}
}

func TestEqualChildRowsBelongToTheMessagesOfTheirParents(t *testing.T) {
	t.Parallel()
	orders := func(messages ...string) (lines []string) {
		for i, m := range messages {
			lines = append(lines, fmt.Sprintf(`orders {"id":$s%d,"m":%q}`, i+1, m), fmt.Sprintf(`items {"order":$s%d,"count":"one"}`, i+1))
		}
		return lines
	}
	const doubled = ": items has 2 entries, not 1 (2 times)"
	usual := orders(first, second)
	for name, c := range map[string]struct{ got, want []string }{
		"the first is doubled": {orders(first, first, second), []string{first + doubled}},
		"both are doubled":     {orders(first, second, first, second), []string{first + doubled, second + doubled}},
		"the first is lost":    {orders(second), []string{first + ": items has no entry (0 times)"}},
		"another order":        {orders(second, first), nil},
	} {
		var got []string
		for _, d := range learned(usual, nil).Compare(run(3, usual...), run(4, c.got...), nil) {
			if d.Place == "items" {
				got = append(got, fmt.Sprintf("%s: %s (%d times)", d.Number, d.Text, d.Times))
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAnUnfinishedMessageExcusesOnlyItsOwnChildRows(t *testing.T) {
	t.Parallel()
	const order1, order2 = `orders {"id":$s1,"m":"$1"}`, `orders {"id":$s2,"m":"$2"}`
	const item1, item2 = `items {"order":$s1,"count":"one"}`, `items {"order":$s2,"count":"one"}`
	usual := []string{order1, item1, order2, item2}
	n := learned(usual, nil)
	for want, lines := range map[string][]string{
		"":                              {order1, item1, order2},
		"- items has no entry":          {order1, order2, item2},
		"+ items has 2 entries, not 1":  {order1, item1, item1},
		"- items.count is two, not one": {order1, `items {"order":$s1,"count":"two"}`, order2, item2},
	} {
		left := run(4, lines...)
		with, without := n.Compare(run(3, usual...), left, nil), n.Compare(run(3, order1, item1), left, nil)
		if got := describe(Beyond(with, without, []string{second})); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestWorkThatDiffersWithoutAFaultIsAGap(t *testing.T) {
	t.Parallel()
	const usual = `t {"amount":17,"status":"accepted"}`
	for place, other := range map[string][]string{
		"t.amount": {`t {"amount":23,"status":"accepted"}`},
		"t.status": {`t {"amount":17,"status":"refused"}`},
		"t":        {usual, usual},
	} {
		if gaps := noNoise().Learn(run(1, usual), run(2, other...), Variation{}).Gaps; len(gaps) != 1 || gaps[0].Place != place {
			t.Errorf("the gaps are %v, want %s", gaps, place)
		}
	}
}

func TestBackgroundLeavesTheWorkBesideIt(t *testing.T) {
	t.Parallel()
	const start, credit = `log {"is":"start","at":"$now"}`, `log {"is":"credit","at":"$now"}`
	row := func(beats, sum int) []string {
		return []string{`-kv {"key":"k","beats":0,"sum":0}`, fmt.Sprintf(`kv {"key":"k","beats":%d,"sum":%d}`, beats, sum), start}
	}
	plain := run(1, append(row(60, 5), credit)...)
	n := noNoise().LearnBackground(run(1, row(60, 0)...), run(2, append(row(67, 0), start)...)).LearnPath(nil, plain).
		Learn(plain, run(2, append(row(67, 5), start, credit)...), Variation{})
	const want = "+ log has 2 entries, not 1; + kv.sum is 10, not 5"
	if got := describe(n.Compare(plain, run(3, append(row(99, 10), start, start, credit, credit)...), nil)); got != want || len(n.Gaps) != 1 {
		t.Errorf("got %q with the gaps %v, want %q", got, n.Gaps, want)
	}
}

func TestOnlyARowLikeThatOfAStartIsDoubtful(t *testing.T) {
	t.Parallel()
	const order, start = `orders {"id":"$1"}`, `journal {"is":"opened","at":0}`
	plain := run(1, order, start)
	n := noNoise().LearnBackground(run(1, start), run(2, start, start)).LearnPath(nil, plain)
	for extra, want := range map[string]string{
		`journal {"is":"opened","at":2}`:    "+? ",
		`journal {"is":"refund","at":0}`:    "+ ",
		`journal {"is":"opened","at":"$1"}`: "+ ",
	} {
		if got := describe(n.Compare(plain, run(3, order, start, extra), nil)); !strings.HasPrefix(got, want) {
			t.Errorf("%s gives %q, want %q", extra, got, want)
		}
	}
}

func TestOnlyTheIDsOfTheRunsOwnConnectionsAreMasked(t *testing.T) {
	t.Parallel()
	audited := func(n, stored, session int) *Changes {
		o := run(n, fmt.Sprintf(`audit {"order":"$1","by":%d}`, stored))
		o.Sessions = []int{session}
		return o
	}
	plain := audited(1, 6, 6)
	n := noNoise().LearnPath(nil, plain).Learn(plain, audited(2, 108, 108), Variation{})
	if found := n.Compare(plain, audited(3, 9, 9), nil); found != nil || n.Gaps != nil {
		t.Errorf("another connection gives %q, with the gaps %v", describe(found), n.Gaps)
	}
	if n.Compare(plain, audited(3, 12, 9), nil) == nil {
		t.Error("the mask covers any number")
	}
	if n := noNoise().Learn(plain, audited(2, 8, 108), Variation{}); len(n.Gaps) != 1 {
		t.Errorf("an amount that is an ID in a single run has the gaps %v", n.Gaps)
	}
}

func TestAColumnWithACountBesideAConnectionIsAGap(t *testing.T) {
	t.Parallel()
	mixed := func(n, session int) *Changes {
		o := run(n, fmt.Sprintf(`kv {"key":"owner","v":%d}`, session), `kv {"key":"count","v":7}`)
		o.Sessions = []int{session, 7}
		return o
	}
	if n := noNoise().Learn(mixed(1, 6), mixed(2, 58), Variation{}); len(n.Gaps) != 1 {
		t.Errorf("the gaps are %v", n.Gaps)
	}
}

func TestOnlyAFileLikeThoseOfTheReferenceIsTemporary(t *testing.T) {
	t.Parallel()
	file := func(path, line string) Table {
		return Table{Kind: scenario.ProbeFile, After: []store.Row{{Values: map[string]string{"path": path, "line": line}}}}
	}
	work := func(n int, files ...string) *Changes {
		o := run(n)
		o.Tables.Add(TableID{Name: "out/orders.txt"}, file("out/orders.txt", first))
		o.Files = append(files, "out/orders.txt", "lock")
		return o
	}
	idle := run(2)
	idle.Tables.Add(TableID{Name: "refunds.csv"}, file("refunds.csv", "kind,amount"))
	reference := work(1, "out/tmpqx.part", "out/.orders.wk", "/tmp/job-kfj/page-a.pdf", "refunds.csv")
	reference.Removed = []string{"lock"}
	noise := noNoise().LearnBackground(run(1), idle).LearnPath(nil, reference)
	restarted := work(3, "refunds.csv")
	restarted.Tables.Add(TableID{Name: "refunds.csv"}, file("refunds.csv", "kind,amount"))
	if text := describe(noise.Compare(reference, restarted, nil)); text != "" {
		t.Errorf("the line of a start: got %q", text)
	}
	for path, temporary := range map[string]bool{
		"lock": true, "out/tmpzy.part": true, "out/.orders.ab": true, "/tmp/job-uwe/page-b.pdf": true,
		"out/refund.txt": false, "payouts": false, "refunds.csv": false, "archive/tmpzy.part": false, "/tmp/job-uwe/refund": false,
	} {
		for _, line := range []string{"refund", "refund " + first} {
			got := work(3, path, "refunds.csv")
			got.Tables.Add(TableID{Name: path}, file(path, line))
			if text := describe(noise.Compare(reference, got, nil)); (text == "") != temporary {
				t.Errorf("%s with %q: got %q", path, line, text)
			}
		}
	}
}

func TestAFileWithAMessageIsNoDraftIfTheWorkLeavesNoFile(t *testing.T) {
	t.Parallel()
	const order = `orders {"id":"$1"}`
	reference, got := run(1, order), run(3, order)
	reference.Removed = []string{"payouts.txt"}
	got.Tables.Add(TableID{Name: "payouts.txt"}, Table{Kind: scenario.ProbeFile, After: []store.Row{RowOf([]byte(`{"path":"payouts.txt","line":"refund ` + first + `"}`))}})
	if text := describe(learned([]string{order}, nil).Compare(reference, got, nil)); !strings.HasPrefix(text, "+? ") {
		t.Errorf("got %q", text)
	}
}

func TestSeedsTellUndoneWorkFromSurplusWork(t *testing.T) {
	t.Parallel()
	const waiting, promoted = `t {"m":"$1","is":"waiting"}`, `t {"m":"$1","is":"promoted"}`
	seeded, reference := run(1, waiting, waiting), run(1, promoted, waiting)
	seeded.Numbers = nil
	for got, want := range map[*Changes]string{run(2, promoted, promoted): "+", run(2, waiting, waiting): "-"} {
		if text := describe(noNoise().Compare(reference, got, seeded)); !strings.HasPrefix(text, want+" ") {
			t.Errorf("got %q, want %s", text, want)
		}
	}
}

func TestOrderExplainsARunningBalance(t *testing.T) {
	t.Parallel()
	reference := run(1, `t {"m":"$1","after":5}`, `t {"m":"$2","after":10}`)
	if got := noNoise().Order(reference, run(2, `t {"m":"$2","after":5}`, `t {"m":"$1","after":10}`)); !slices.Equal(got, []string{second, first}) {
		t.Errorf("the order is %v", got)
	}
	if got := noNoise().Order(reference, run(2, `t {"m":"$2","after":5}`, `t {"m":"$1","after":5}`)); got != nil {
		t.Errorf("the order %v explains a lost update", got)
	}
}

func TestUnfinishedMessageExcusesOnlyItsOwnSteps(t *testing.T) {
	t.Parallel()
	total := func(sum int, more ...string) *Changes {
		return run(1, append(more, `-kv {"key":"k","sum":0}`, fmt.Sprintf(`kv {"key":"k","sum":%d}`, sum))...)
	}
	const one, two = `t {"m":"$1"}`, `t {"m":"$2"}`
	with, without := total(2, one, two), total(1, one)
	n := noNoise().LearnPath(nil, with)
	for got, want := range map[*Changes]string{
		total(2, one): "", total(1, one, two): "", total(3, one): "+ kv.sum is 3, not 2", total(1): "- t has no entry",
		total(1, one, `t {"m":"50"}`): "", total(1, one, two, two): "+ t has 2 entries, not 1",
	} {
		if text := describe(Beyond(n.Compare(with, got, nil), n.Compare(without, got, nil), []string{second})); text != want {
			t.Errorf("got %q, want %q", text, want)
		}
	}
}

// Whatever the values look like, a run equals its reference, and a second copy of a row never passes.
func TestNoValueHidesADuplicate(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"$1", "$a", "$b", "$now", "$month", "$pid", "12", "-0.5", "1e400", "paid", "é", "\x00", "\xff", "25:61:61", "2026-13-45", "{", `"`}
	for range 500 {
		line := "t "
		for range random.IntN(8) {
			line += pieces[random.IntN(len(pieces))] + []string{" ", ",", "/", "-", ""}[random.IntN(5)]
		}
		n := learned([]string{line}, nil)
		if same := n.Compare(run(1, line), run(2, line), nil); same != nil {
			t.Errorf("%q: %s", line, describe(same))
		}
		if Count(n.Compare(run(1, line), run(2, line, line), nil), Harmful) == 0 {
			t.Errorf("%q: a duplicate passes", line)
		}
	}
}

func TestRowOfADifferenceShowsOnlyWhatTheMessageHas(t *testing.T) {
	t.Parallel()
	n := noNoise()
	n.Message = `{"id": {n}, "total": 100}`
	found := n.Compare(run(1, `payments {"id":"$1","total":100,"card":4111111111111111}`), run(2), nil)
	if want := "{id: " + first + ", total: 100}"; len(found) != 1 || found[0].Want != want {
		t.Errorf("found %+v, want %s", found, want)
	}
}

func TestRowOfABinaryEventShowsNoStrayWord(t *testing.T) {
	t.Parallel()
	n, reference := noNoise(), run(1)
	n.Message = "\x0a\x05large"
	reference.Tables.Add(TableID{Name: "events"}, Table{Kind: scenario.ProbeSent, After: []store.Row{RowOf([]byte(n.Message))}})
	if found := n.Compare(reference, run(2), nil); len(found) != 1 || found[0].Want != "(1 event)" {
		t.Errorf("found %+v, want a difference without a row", found)
	}
}
