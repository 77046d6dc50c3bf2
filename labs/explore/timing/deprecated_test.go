package timing

import "testing"

func TestStillnessNeedsIdleSamplesInARow(t *testing.T) {
	for samples, want := range map[string]bool{".": false, "......": true, "......x": false, ".....x.....": false, "x......": true} {
		var still Stillness
		var got bool
		for _, sample := range samples {
			got = still.Lasts(sample == '.')
		}
		if got != want {
			t.Errorf("after %s, stillness is %v", samples, got)
		}
	}
}
