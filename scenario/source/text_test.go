package source

import "testing"

func TestPrintable(t *testing.T) {
	if got, want := Printable("é\x1b\n\u2028\u202e\u2066\u200f\u061c", '?'), "é???????"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
