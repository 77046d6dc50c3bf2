package scenario

import "testing"

func TestParseProbe(t *testing.T) {
	for text, want := range map[string]Probe{
		"sent":                     {Kind: ProbeSent},
		"sent.db: SELECT 1":        {Kind: ProbeSQLite, Target: "sent.db", Query: "SELECT 1"},
		"exec:echo a: b":           {Kind: ProbeCommand, Target: "echo a: b"},
		"https://shop/a?q=b: c":    {Kind: ProbeHTTP, Target: "https://shop/a?q=b: c"},
		"postgresql://h/d: SELECT": {Kind: ProbePostgres, Target: "postgresql://h/d", Query: "SELECT"},
	} {
		want.Text = text
		if got, err := ParseProbe(text); err != nil || got != want {
			t.Errorf("%s: %+v, %v; want %+v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "sentinel", "shop.db", "postgres://h/d"} {
		if got, err := ParseProbe(text); err == nil {
			t.Errorf("%q was taken for %+v", text, got)
		}
	}
}
