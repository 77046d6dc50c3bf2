package launch

import (
	"strings"
	"testing"
)

func TestTrace(t *testing.T) {
	for _, want := range []string{
		"Traceback (most recent call last):\n  File \"a.py\", line 1\nKeyError: 'id'",
		"java.lang.IllegalStateException: a\n\tat A.b\nCaused by: java.io.IOException: b\n\tat C.d",
		"Error: Cannot find module 'x'\nRequire stack:\n- a.js\n    at load {\n  code: 1\n}",
		`{"level": "error", "why": "` + strings.Repeat("x", 1000) + `"}`,
		"INFO failed to connect",
		"",
	} {
		if got := new(Tail("INFO started with ExceptionTranslationFilter\n  with a banner\n" + want + "\nbye\n")).Trace(); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
	if got := new(Tail("ERROR no credit\nINFO sent failureMessages=[]\n")).Trace(); got != "ERROR no credit" {
		t.Errorf("got %s", got)
	}
	deep := Tail("AException\n" + strings.Repeat("\tat A.b\n", 500) + "Caused by: BException")
	if got := deep.Trace(); len(got) > 200 || !strings.HasSuffix(got, "BException") {
		t.Errorf("got\n%s", got)
	}
}
