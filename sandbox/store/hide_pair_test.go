package store

import "testing"

func TestHidePair(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		was, want, got string
		isShown        bool
	}{
		{"123456", "123356", "123456", true},
		{"", "2", "1", true},
		{"", "739184", "0", false},
		{"", "4155550134", "4155550199", false},
		{"4915112345678", "4917699999999", "4915112345678", false},
		{"40", "47", "null", false},
	} {
		if want, _ := HidePair(func(string) string { return "" }, c.was, c.want, c.got); (want != "") != c.isShown {
			t.Errorf("%+v appears as %q", c, want)
		}
	}
}
