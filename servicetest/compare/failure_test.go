package compare

import (
	"strings"
	"testing"
)

// checkRecords holds what a failed request has left against a request that passes through onTheWay and leaves usual.
func checkRecords(t *testing.T, usual, onTheWay string, want map[string]bool) {
	t.Helper()
	lines := func(text string) []string { return strings.Split(text, "|") }
	noise := learned(lines(usual), lines(onTheWay))
	for text, want := range want {
		got := run(3, lines(text)...)
		with, without := noise.Compare(run(1, lines(usual)...), got, nil), noise.Compare(run(1), got, nil)
		left, recorded := OnlyRecords(with, without, []string{first})
		if recorded != want {
			t.Errorf("%s: recorded is %v, with %s", text, recorded, describe(left))
		}
		if recorded && (left[0].Weight != Doubtful || !strings.Contains(left[0].Text, "state is cancelled, not ")) {
			t.Errorf("%s: left %s", text, describe(left))
		}
		if _, recorded := OnlyRecords(with, without, []string{second}); recorded {
			t.Errorf("%s: passes for the record of another request", text)
		}
	}
}

func TestNewRowAsARecordOfFailure(t *testing.T) {
	t.Parallel()
	order := func(state, more string) string { return `orders {"id":"$1","state":"` + state + `"` + more + `}` }
	const amount, receipt = `,"amount":100`, `,"receipt":"sent"`
	const payment, sold = `|payments {"id":"$1"}`, `|-stock {"key":"s","left":9}|stock {"key":"s","left":8}`
	cancelled := order("cancelled", amount)
	checkRecords(t, order("paid", amount+receipt)+payment+sold, order("created", amount), map[string]bool{
		cancelled: true,
		order("cancelled", amount+`,"error":"timeout"`):    true,
		order("created", amount):                           false,
		order("created", amount+`,"error":"timeout"`):      false,
		order("paid", amount+receipt):                      false,
		order("paid", amount+receipt+`,"error":"timeout"`): false,
		order("", amount):                                  false,
		order("cancelled", `,"amount":50`):                 false,
		cancelled + payment:                                false,
		cancelled + sold:                                   false,
		cancelled + `|event {"id":"$1"}`:                   false,
		cancelled + "|" + cancelled:                        false,
	})
}

func TestOlderRowAsARecordOfFailure(t *testing.T) {
	t.Parallel()
	wallet := func(state, balance string) string {
		return `-wallets {"key":"$1","state":"open","balance":500}|wallets {"key":"$1","state":"` + state + `","balance":` + balance + `}`
	}
	checkRecords(t, wallet("paid", "400"), wallet("held", "400"), map[string]bool{
		wallet("cancelled", "500"): true,
		wallet("cancelled", "400"): false,
		wallet("cancelled", "600"): false,
		wallet("held", "500"):      false,
	})
}
