package sqlitecopy

import (
	"errors"
	"os"
	"testing"
)

func TestOnlyAbandonedCopiesAreRemoved(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	running, killed, next := New(""), New(""), New("")
	if err := errors.Join(running.create(), killed.create(), killed.folder.Close(), next.create()); err != nil {
		t.Fatal(err)
	}
	for m, want := range map[*Mirror]bool{running: true, killed: false, next: true} {
		if _, err := os.Stat(m.Path()); (err == nil) != want {
			t.Errorf("%s must exist: %t; got %v", m.Path(), want, err)
		}
		m.Close()
	}
}
