package discover

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
)

// surveyOf takes a line for each sample, as in "QUEUE | BODY | PLACE PLACE |ROW|ROW".
func surveyOf(lines ...string) (s Survey) {
	for _, line := range lines {
		parts := strings.Split(line, "|")
		places := strings.Fields(parts[2])
		s.Samples = append(s.Samples, message.Sample{Body: parts[1]})
		s.Traces = append(s.Traces, Trace{Work: places, Places: places, Rows: map[string]bool{}})
		for _, row := range parts[3:] {
			s.Traces[len(s.Traces)-1].Rows[row] = true
		}
		if queue := strings.TrimSpace(parts[0]); queue != "" {
			s.Traces[len(s.Traces)-1].From = []string{queue}
		}
	}
	return s
}

func TestKinds(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		survey Survey
		want   string // the samples and the earlier ones of each kind, and those without work
	}{
		"types in one queue": {
			surveyOf("q | paid e1 | sales", "q | refunded e2 | refunds", "q | paid e3 | sales"), "[0 2][] [1][0] []",
		},
		"no deletion comes before an update": {
			surveyOf("c | p1 | t", "u | p1 | t", "d | p1 | t", "c | p2 | t", "u | p2 | t", "d | p2 | t"), "[0 3][] [1 4][0 3] [2 5][0 1 3 4] []",
		},
		"a first message with more work": {
			surveyOf("q | paid e1 | sales wallets", "q | paid e2 | sales", "q | paid e3 | sales"), "[0 1 2][] []",
		},
		"a single message of another type": {
			surveyOf("q | opened e1 | sales wallets", "q | paid e2 | sales", "q | paid e3 | sales"), "[0][] [1 2][0] []",
		},
		"without work, or for another service": {
			surveyOf("q | paid e1 | sales", "q | viewed e2 |", " | shipped e3 |"), "[0][] [1]",
		},
		"a repetition that is skipped":  {surveyOf("q | paid e1 | sales", "q | paid e1 |"), "[0][] []"},
		"no sample of a queue has work": {surveyOf("q | e1 |", "q | e2 |"), "[0 1][] []"},
	} {
		kinds, workless := c.survey.Kinds()
		var got string
		for _, k := range kinds {
			got += fmt.Sprintf("%v%v ", k.Samples, k.Earlier)
		}
		if got += fmt.Sprint(workless); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestHandlersWithTheSameStatementsDifferInFieldsAndEffects(t *testing.T) {
	t.Parallel()
	account := func(balance, locked string) []store.Row {
		return []store.Row{{Key: "a", Values: map[string]string{"balance": balance, "locked": locked}}}
	}
	opens, pays, locks := effectsOf(nil, account("1", "0")), effectsOf(account("1", "0"), account("2", "0")), effectsOf(account("2", "0"), account("2", "1"))
	var s Survey
	for _, m := range []struct {
		body    string
		effects []string
	}{
		{`{"events": [{"balance": 1}]}`, opens}, // an upsert
		{`{"events": [{"balance": 2}]}`, pays},
		{`{"events": [{"locked": "card"}]}`, locks},
		{`{"events": [{"balance": 3, "note": "optional"}]}`, pays},
		{`{"events": [{"locked": "cash"}]}`, locks},
	} {
		sample := message.Sample{Body: m.body}
		s.Samples, s.Traces = append(s.Samples, sample), append(s.Traces, traceOf(sample, nil, entry{from: []string{"q"}}, []place{{name: "accounts", effects: m.effects}}))
	}
	if kinds, _ := s.Kinds(); len(kinds) != 2 || fmt.Sprint(kinds[1].Samples) != "[2 4]" {
		t.Errorf("the kinds are %v", kinds)
	}
}

func TestOnlyRelatedKindsInDifferentQueuesOvertakeEachOther(t *testing.T) {
	t.Parallel()
	for later, want := range map[string]bool{"d | p1 | products": true, "c | gone p1 | products search": false, "d | p2 | products": false, "d | p1 | audit": false} {
		s := surveyOf("c | p1 | products", later)
		kinds, _ := s.Kinds()
		if _, can := s.Meets(kinds[1], kinds[0]); can != want {
			t.Errorf("%q overtakes: %t", later, can)
		}
	}
}

func TestTheLifeCycleOfAMeeting(t *testing.T) {
	t.Parallel()
	const product, event = "0b5f3c1e-7a52-4a0e-9d57-5d1c7f9e2a11", "77c0de5a-1b2c-4d3e-8f40-123456789abc"
	for name, c := range map[string]struct {
		survey Survey
		want   string
	}{
		"the messages that lead up to it come first": {
			surveyOf("c |p1 v1 100| t", "c |p2 v1 100| t", "u |p1 v1 120| t", "u |p2 v1 120| t", "d |p1 v1| t"),
			"c p1-{n} v1 100, u p1-{n} v1 120, d p1-{n} v1, ",
		},
		"an event keeps an ID of its own, and its time": {
			surveyOf("c |p1 e1 2027-01-09T10:11| t", "c |p2 e2 2027-01-09T11:12| t", "d |p1 e3| t", "d |p2 e4| t"),
			"c p1-{n} e1-{n} 2027-01-09T10:11, d p1-{n} e3-{n}, ",
		},
		"an amount that two things share": {
			surveyOf("c |7 250| t|t 7|sum", "c |8 100| t|t 8|sum", "u |8 1| t|t 8|sum", "u |9 250| t|t 9|sum", "e |8 250| t|t 8|sum"),
			"c {n} 100, u {n} 1, e {n} 250, ",
		},
		"a number without a common row": {surveyOf("c |7 100| t|t 7", "d |8 100| t|t 8"), ""},
		"a time is no ID, and has none": {
			surveyOf("c |17 2027-01-09T23:17:05Z| t|t 17", "d |17 2027-01-09T23:17:05Z| t|t 17"),
			"c {n} 2027-01-09T23:17:05Z, d {n} 2027-01-09T23:17:05Z, ",
		},
		"single samples with UUIDs": {
			surveyOf("c |CreatedV1 "+product+"| t", "d |DeletedV1 "+product+" "+event+"| t"),
			"c CreatedV1 {uuid}, d DeletedV1 {uuid} " + scenario.NumberedLike(event) + ", ",
		},
	} {
		kinds, _ := c.survey.Kinds()
		m, _ := c.survey.Meets(kinds[len(kinds)-1], kinds[len(kinds)-2])
		var got string
		for _, s := range c.survey.LifeCycle(m) {
			got += s.To + " " + s.Body + ", "
		}
		if got != c.want || strings.Contains(got, event[9:18]) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestATraceHasNoWordOfItsSample(t *testing.T) {
	t.Parallel()
	work := func(user string) string {
		e := entry{from: []string{"q"}, steps: []string{"HSET"}}
		return traceOf(message.Sample{Body: `{"user": "` + user + `"}`}, nil, e, []place{{name: "cart:" + user, isFree: true}}).path()
	}
	if work("ada") != work("bob") {
		t.Errorf("the paths are %s and %s", work("ada"), work("bob"))
	}
}

func TestChangedPlacesAreThoseBetweenTwoLooks(t *testing.T) {
	t.Parallel()
	look := func(rows map[string]string) (d store.Difference) {
		for name, value := range rows {
			d.Add("", store.Table{}, store.Table{Kind: scenario.ProbeSQLite, Name: name, Rows: []store.Row{{Values: map[string]string{"v": value}}}})
		}
		return d
	}
	before, after := look(map[string]string{"kept": "1", "set": "1", "gone": "1"}), look(map[string]string{"kept": "1", "set": "2", "new": "1"})
	const want = "[{gone false -1 [] [(removed)]} {new false 1 [] [(added)]} {set false 0 [] [(added) (removed)]}]"
	if got := fmt.Sprint(changedPlaces(before, after, &scenario.Test{})); got != want {
		t.Errorf("the places are %s", got)
	}
}

func TestTargets(t *testing.T) {
	t.Parallel()
	orders, refunds := wire.Subscription{To: "orders"}, wire.Subscription{To: "refunds"}
	f := Found{Subscriptions: []wire.Subscription{orders, refunds}, Routes: map[wire.Subscription][]message.Route{refunds: {{Exchange: "shop"}}}}
	foreign := message.Sample{To: "production-orders"}
	if got := fmt.Sprintf("%q", f.targets([]message.Sample{{To: "orders"}, {Route: message.Route{Exchange: "shop"}}, foreign}, "")); got != `["orders" "refunds" ""]` {
		t.Errorf("the targets are %s", got)
	}
	if got := f.targets([]message.Sample{foreign}, "orders"); got[0] != "orders" {
		t.Errorf("with --queue, the target is %q", got[0])
	}
}
