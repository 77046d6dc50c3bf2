package inject

import "testing"

func TestOnlyALockKeepsASecondInstanceOut(t *testing.T) {
	for line, want := range map[string]bool{"database is locked": true, "no GPU; please release the clock": false} {
		if exclusion().MatchString(line) != want {
			t.Errorf("%q shows a lock: want %t", line, want)
		}
	}
}
