package outcome

import (
	"strings"
	"testing"
)

func TestOnlyRecords(t *testing.T) {
	t.Parallel()
	order := func(state string) string { return `orders {"id":"$1","amount":100,"state":"` + state + `"}` }
	const payment, sold = `payments {"id":"$1"}`, `-stock {"key":"s","left":9}|stock {"key":"s","left":8}`
	usual := strings.Split(order("paid")+"|"+payment+"|"+sold, "|")
	noise := learned(usual, []string{order("created")})
	for name, c := range map[string]struct {
		got, failed string
		want        bool
	}{
		"cancelled":                  {order("cancelled"), first, true},
		"broken off on the way":      {order("created"), first, false},
		"finished without the rest":  {order("paid"), first, false},
		"without a state":            {order(""), first, false},
		"with another amount":        {strings.Replace(order("paid"), "100", "50", 1), first, false},
		"cancelled, but paid":        {order("cancelled") + "|" + payment, first, false},
		"cancelled, but announced":   {order("cancelled") + `|event {"id":"$1"}`, first, false},
		"cancelled twice":            {order("cancelled") + "|" + order("cancelled"), first, false},
		"another request has failed": {order("cancelled"), second, false},
		"cancelled, but sold":        {order("cancelled") + "|" + sold, first, false},
	} {
		got := run(3, strings.Split(c.got, "|")...)
		left, recorded := OnlyRecords(noise.Compare(run(1, usual...), got, nil), noise.Compare(run(1), got, nil), []string{c.failed})
		if recorded != c.want {
			t.Errorf("%s: recorded is %v, with %s", name, recorded, describe(left))
		}
		if recorded && (left[0].Weight != Doubtful || !strings.HasSuffix(left[0].Text, "orders.state is cancelled, not paid")) {
			t.Errorf("%s: left %s", name, describe(left))
		}
	}
}
