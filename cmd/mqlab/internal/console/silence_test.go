package console

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestLogIsNeverSilentForLong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		c := New(io.Discard, &log)
		stop := c.KeepTalking()
		time.Sleep(30 * time.Second)
		c.Doing("last look")
		c.Say("last look")
		time.Sleep(30 * time.Second)
		stop()
		if want := "still running after 20s\nlast look\nstill running after 50s: last look\n"; log.String() != want {
			t.Errorf("the log is %q, want %q", &log, want)
		}
	})
}
