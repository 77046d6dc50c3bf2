package output

import "testing"

func TestTheProgramsOwnException(t *testing.T) {
	const usual = "12:00:01 ExportError: no collector\n"
	for output, want := range map[string]string{
		"12:00:09 ExportError: no collector\n":                         "",
		"attempt failed\n    raise KeyError(id)\nKeyError: 'order'\n":  "KeyError: 'order'\n",
		"12:00:09 ExportError: no collector\ninsert failed: EOF\nok\n": "insert failed: EOF\n",
	} {
		if got := Exception(output, usual); got != want {
			t.Errorf("%q has the exception %q, want %q", output, got, want)
		}
	}
}

func TestACrashLoopQuotesTheErrorAndNotItsDetails(t *testing.T) {
	const want = "psycopg.errors.UniqueViolation: duplicate key"
	for _, details := range []string{"\tat shop.Main.run", "LINE 1: INSERT INTO t\n  ^", "DETAIL:  Key (id)=(1) already exists."} {
		if got := lastTelling("starting\n" + want + "\n" + details); got != want {
			t.Errorf("the line is %q", got)
		}
	}
}
