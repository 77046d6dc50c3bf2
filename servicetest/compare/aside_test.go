package compare

import "testing"

func TestAsideNeedsTheWholeMessageInAnUnusualPlace(t *testing.T) {
	const body = `{"id": "order-` + first + `", "amount": 5}`
	u := Usual{Noise: noNoise(), End: run(1, `orders {"id": "order-$1", "amount": 5}`)}
	for name, c := range map[string]struct {
		line, moved, want string
	}{
		"a copy of the body":    {line: `dead {"id": "order-$1", "amount": 5}`, want: "dead"},
		"a renamed file":        {line: `failed {"path": "failed/order-$1"}`, moved: "failed/order-" + first, want: "failed"},
		"a mere mention":        {line: `failed {"path": "failed/order-$1"}`},
		"the usual place":       {line: `orders {"id": "order-$1", "amount": 5}`},
		"a record that expires": {line: `dead {"id": "order-$1", "amount": 5, "ttl": 60}`},
		"another message":       {line: `dead {"id": "order-$2", "amount": 5}`},
	} {
		got := run(2, c.line)
		if c.moved != "" {
			got.Moved = []string{c.moved}
		}
		if place := u.Aside(got, first, body); place != c.want {
			t.Errorf("%s: the message is kept in %q, want %q", name, place, c.want)
		}
	}
}

func TestLaterMessagesLagIfOnlyTheEarlierOnesHaveRows(t *testing.T) {
	for line, want := range map[string]bool{`results {"id": "order-$1"}`: true, `latest {"id": "order-$2"}`: false, `totals {"sum": 5}`: false} {
		if got := run(2, line).Lags(1); got != want {
			t.Errorf("%s: got %t", line, got)
		}
	}
}
