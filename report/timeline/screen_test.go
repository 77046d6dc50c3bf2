package timeline

import "testing"

func TestLongIDsKeepTheirEnds(t *testing.T) {
	for id, want := range map[string]string{"00000000-0000-4000-8000-000496160995": "…496160995", "order-1001": "order-1001"} {
		if got := fitEnd(id, 10); got != want {
			t.Errorf("%s is cut to %q, want %q", id, got, want)
		}
	}
}
