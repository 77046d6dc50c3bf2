package compare

import (
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
)

func TestAFileOfASeedIsNotTemporary(t *testing.T) {
	t.Parallel()
	const order = `orders {"id":"$1"}`
	withUpload := func(n int, lines ...string) *Changes {
		o := run(n, lines...)
		o.Tables.Add(TableID{Name: "in/#.csv"}, Table{Kind: scenario.ProbeFile, After: []store.Row{{Values: map[string]string{"path": "in/" + first + ".csv"}}}})
		return o
	}
	n := noNoise().LearnPath([]*Changes{withUpload(1)}, run(1, order)).LearnSeeds(withUpload(1), withUpload(2), Variation{})
	if got := n.Compare(run(3, order), withUpload(4, order), nil); Count(got, Harmful) != 1 {
		t.Errorf("got %q", describe(got))
	}
}

func TestAKeyOfTheSnapshotIsNoLeftoverLock(t *testing.T) {
	t.Parallel()
	for lifetime, want := range map[time.Duration]string{time.Minute: "", day: "- session still has 1 entry that should be gone"} {
		reference := run(1, `-session {"key":"7","ttl":1}`)
		reference.Tables[TableID{Store: "db", Name: "session"}].Before[0].Until = reference.Began.Add(lifetime)
		if got := describe(noNoise().Compare(reference, run(2), nil)); got != want {
			t.Errorf("a key that lives for %s gives %q, want %q", lifetime, got, want)
		}
	}
}

func TestEachRowThatOnlyAFailureWritesMayBeACompensation(t *testing.T) {
	t.Parallel()
	const order = `orders {"id":"$1"}`
	n := learned([]string{order}, nil)
	for _, row := range []string{`refunds {"m":"$1"}`, `refunds {"m":"$1","amount":49}`, `returns {"m":"$1","pieces":1}`} {
		got := run(4, order, row)
		got.Attempts = 2
		if found := n.Compare(run(3, order), got, nil); len(found) != 1 || !found[0].MayCompensate {
			t.Errorf("%s gives %+v", row, found)
		}
	}
}

func TestAnExpiryWithAJitterGivesNeitherSafeNorAFailure(t *testing.T) {
	t.Parallel()
	key := func(expiry string) string { return `cache {"key":"$1","ttl":1,"expiry":"` + expiry + `"}` }
	steady := learned([]string{key("$month")}, nil)
	if got := describe(steady.Compare(run(3, key("$month")), run(4, key("$months")), nil)); !strings.HasPrefix(got, "+? cache.expiry") {
		t.Errorf("a later expiry gives %q", got)
	}
	if n := noNoise().Learn(run(1, key("$month")), run(2, key("$months")), Variation{}); len(n.Gaps) != 1 {
		t.Errorf("references with different lifetimes give the masks %q and the gaps %+v", n.Masks(), n.Gaps)
	}
}

func TestADigestIsNoID(t *testing.T) {
	t.Parallel()
	const file = `report {"path":"report-2026.pdf","content":"sha256:$a"}`
	if n := learned([]string{file}, nil); len(n.Gaps) != 1 || n.Gaps[0].Place != "report.content" {
		t.Errorf("the gaps are %+v", n.Gaps)
	}
}

func TestPutsToASharedURLAreCounted(t *testing.T) {
	t.Parallel()
	puts := func(line string, numbers ...string) *Changes {
		o := run(1)
		for _, number := range numbers {
			o.Puts = append(o.Puts, Put{Mock: TableID{Name: "search"}, Line: strings.ReplaceAll(line, "$n", number), Body: number})
		}
		return o
	}
	for _, c := range []struct {
		line string
		got  []string
		want string
	}{
		{"PUT /_bulk", []string{second, first}, ""},
		{"PUT /_bulk", []string{first, first, second}, "+? for one message, search has got 2 requests to /_bulk, not 1"},
		{"PUT /_bulk", []string{second}, "-? for one message, search has got no request to /_bulk, not 1"},
		{"PUT /views/$n", []string{first, first, second}, ""},
	} {
		if got := describe(noNoise().Compare(puts(c.line, first, second), puts(c.line, c.got...), nil)); got != c.want {
			t.Errorf("%s for %v gives %q, want %q", c.line, c.got, got, c.want)
		}
	}
}

func TestEqualCallsWithoutAFaultAreAGap(t *testing.T) {
	t.Parallel()
	const own, shared = `call {"m":"$1"}`, `call {"text":"thanks"}`
	for name, c := range map[string]struct {
		calls       []string
		keyed, want bool
	}{
		"twice for a message":       {calls: []string{own, own}, want: true},
		"with idempotency keys":     {calls: []string{own, own}, keyed: true},
		"two different calls":       {calls: []string{own, `call {"m":"$1","to":"seller"}`}},
		"the same for each message": {calls: []string{shared, shared}},
		"the same twice for each":   {calls: []string{shared, shared, shared, shared}, want: true},
	} {
		u := Usual{Noise: noNoise(), End: run(1, c.calls...)}
		if p := (TableID{Store: "db", Name: "call"}); c.keyed {
			u.End.Tables.Add(p, Table{Kind: scenario.ProbeMock, Keyed: u.End.Tables[p].After})
		}
		if gaps := u.RepeatedCalls(); (gaps != nil) != c.want {
			t.Errorf("%s: the gaps are %+v", name, gaps)
		}
	}
}
