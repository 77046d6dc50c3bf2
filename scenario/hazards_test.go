package scenario

import (
	"syscall"
	"testing"
)

func TestParseSignal(t *testing.T) {
	for text, want := range map[string]syscall.Signal{
		"": syscall.SIGTERM, "SIGINT": syscall.SIGINT, " quit ": syscall.SIGQUIT, "15": 15, "SIGRTMIN+3": 37,
		"SIGNAL": 0, "0": 0, "-9": 0, "65": 0,
	} {
		if got, err := ParseSignal(text); got != want || (err != nil) != (want == 0) {
			t.Errorf("%q gives %d and the error %v, want %d", text, got, err, want)
		}
	}
}

func TestOnlyAStarIsSpecialInAnIgnoredDestination(t *testing.T) {
	test := &Test{IgnoreEvents: []string{"logs*", "*:8125", "a[1]?", `\`}}
	for destination, want := range map[string]bool{
		"logs/orders.info": true, "127.0.0.1:8125": true, "a[1]?": true, `\`: true, "a1x": false, "catalogs": false,
	} {
		if got := test.Ignores(destination); got != want {
			t.Errorf("%q is ignored: %t, want %t", destination, got, want)
		}
	}
}

func TestProbeReadsItsOwnServer(t *testing.T) {
	for _, c := range []struct {
		probe, target string
		want          bool
	}{
		{"postgres://app@db/shop: SELECT 1", "10.0.0.2:5432", true},
		{"postgres://app@/shop?host=/run/postgresql: SELECT 1", "/run/postgresql/.s.PGSQL.5432", true},
		{"postgres://app@db:6432/shop: SELECT 1", "10.0.0.2:5432", false},
		{"http://localhost:8080/charges", "[::1]:8080", true},
		{"exec: mariadb -P3307 -e 'SELECT 1'", "127.0.0.1:3307", true},
		{"exec: ls out", "127.0.0.1:80", false},
		{"./shop.db: SELECT 1", "shop.db", true},
		{"sent", "127.0.0.1:80", false},
	} {
		if p, err := ParseProbe(c.probe); err != nil || p.Reads(c.target) != c.want {
			t.Errorf("%q reads %s: want %t; the error is %v", c.probe, c.target, c.want, err)
		}
	}
}

func TestNewAttemptKeepsTheBodyAndTheFormOfTheID(t *testing.T) {
	const uuid = "00000000-0000-4000-8000-000000000007"
	first := (&Scenario{Message: "order-{n}", Headers: []string{"ce_id=" + uuid, "messageId={n}", "order_id={n}"}}).Generate("", 7)
	second := first.AsNewAttempt()
	got := [...]string{
		string(second.Body), second.Envelope.MessageID,
		second.Headers["ce_id"], second.Headers["messageId"], second.Headers["order_id"], first.Headers["messageId"],
	}
	if want := [...]string{"order-7", "order-7-again", "f" + uuid[1:], "17", "7", "7"}; got != want {
		t.Errorf("the parts are %q, want %q", got, want)
	}
}
