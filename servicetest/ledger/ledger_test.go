package ledger

import (
	"testing"
)

func TestSuccessorOfAReadLogMatters(t *testing.T) {
	l := New(Config{Probed: func(string) bool { return false }}, nil)
	l.Watcher(nil).Reading("db/000017.log")
	if !l.records.Matters("db/000018.log") || l.records.Matters("app.log") {
		t.Error("only a log like the one that was read must matter")
	}
}
