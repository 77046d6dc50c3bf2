package source

import "testing"

func TestColonsInAListWithinBraces(t *testing.T) {
	n, err := File{Text: "{command: [-XX:TieredStopAtLevel=1, host:5672, a:b:c, key: value, key: '', {key: value}]}"}.Parse()
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"-XX:TieredStopAtLevel=1", "host:5672", "a:b:c", "", "", ""} {
		if got := n.Get("command").Items[i]; got.Text != want || got.Scalar() != (want != "") {
			t.Errorf("item %d is %s %q, want %q", i, got.Kind, got.Text, want)
		}
	}
}
