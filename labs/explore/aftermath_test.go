package explore

import "testing"

func TestTheProgramsOwnException(t *testing.T) {
	const usual = "12:00:01 ExportError: no collector\n"
	for output, want := range map[string]string{
		"12:00:09 ExportError: no collector\n":                         "",
		"attempt failed\n    raise KeyError(id)\nKeyError: 'order'\n":  "KeyError: 'order'\n",
		"12:00:09 ExportError: no collector\ninsert failed: EOF\nok\n": "insert failed: EOF\n",
	} {
		if got := exception(output, usual); got != want {
			t.Errorf("%q has the exception %q, want %q", output, got, want)
		}
	}
}
