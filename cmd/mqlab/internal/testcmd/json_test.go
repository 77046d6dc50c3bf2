package testcmd

import "testing"

func TestJSONMistake(t *testing.T) {
	t.Parallel()
	for template, want := range map[string]string{
		`{"id": "order-{n}"`:             "unexpected end of JSON input (line 1, column 18)",
		"[\n  {\"id\": {n}}\n":           "unexpected end of JSON input (line 2, column 13)",
		`{"größe": "{uuid}",}`:           "invalid character '}' looking for beginning of object key string (line 1, column 20)",
		`{id: {n}}`:                      "invalid character 'i' looking for beginning of object key string (line 1, column 2)",
		`{"id": {uuid}}`:                 "invalid character 'a' looking for beginning of value (line 1, column 8)",
		`{"id": {n}, "order": "{uuid}"}`: "",
		`{n} paid`:                       "",
		`{uuid}`:                         "",
		`[INFO] order-{n}`:               "",
		``:                               "",
	} {
		if got := jsonMistake(template); got != want {
			t.Errorf("%q gives %q, want %q", template, got, want)
		}
	}
}
