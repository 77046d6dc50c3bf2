package jsonsize

import (
	"strings"
	"testing"
)

func TestCheck(t *testing.T) {
	type large struct{ Data [1000]byte }
	var file struct {
		Top    []large
		Groups map[string]struct{ Nested []*large }
	}
	many := func(entry string) string { return "[" + strings.Repeat(entry+",", 100_000) + "{}]" }
	for name, c := range map[string]struct {
		text    string
		refused bool
	}{
		"empty entries":             {`{"top": ` + many("{}") + "}", true},
		"entries of the wrong type": {`{"top": ` + many("0") + "}", true},
		"a nested list":             {`{"groups": {"a": {"nested": ` + many("{}") + "}}}", true},
		"entries with content":      {`{"top": ` + many(`{"a": "`+strings.Repeat("x", 200)+`"}`) + "}", false},
		"a list in a string":        {`{"top": "\"` + many("{}") + `"}`, false},
		"wrong syntax":              {"]," + strings.Repeat("[,", 100), false},
	} {
		if err := Check([]byte(c.text), &file); (err != nil) != c.refused {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}
