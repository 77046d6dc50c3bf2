package output

import (
	"testing"

	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/protect/older"
)

func TestTheProgramsOwnException(t *testing.T) {
	const usual = "12:00:01 ExportError: no collector\n"
	const warning = "WARN cannot find a template\n"
	for output, want := range map[string][2]string{
		"12:00:09 ExportError: no collector\n":                         {},
		"attempt failed\n    raise KeyError(id)\nKeyError: 'order'\n":  {"KeyError: 'order'\n", "attempt failed\n"},
		"12:00:09 ExportError: no collector\ninsert failed: EOF\nok\n": {"", "insert failed: EOF\n"},
		warning: {},
		"WARN NoSuchBeanException, using the default\nERROR SQLException: closed\n": {"ERROR SQLException: closed\n", "ERROR SQLException: closed\n"},
		warning + "WARN retrying after SQLException\n":                              {"WARN retrying after SQLException\n", ""},
	} {
		if exception, first := Errors(output, usual); [2]string{exception, first} != want {
			t.Errorf("%q has the errors %q and %q, want %q", output, exception, first, want)
		}
	}
}

func TestACrashLoopQuotesTheErrorAndNotItsDetails(t *testing.T) {
	const want = "psycopg.errors.UniqueViolation: duplicate key"
	for _, details := range []string{"\tat shop.Main.run", "LINE 1: INSERT INTO t\n  ^", "DETAIL:  Key (id)=(1) already exists.",
		"[SQL: INSERT INTO t (id) VALUES (%s)]\n(Background on this error at: the manual)"} {
		if got := lastTelling("starting\n" + want + "\n" + details); got != want {
			t.Errorf("the line is %q", got)
		}
	}
}

func TestALineFromTheStartIsNoCauseOfALaterEnd(t *testing.T) {
	const warning = "DeprecationWarning: use Connection"
	f := Filter{Secrets: func(text string) string { return text }, Older: older.New(nil, "")}
	for used, want := range map[bool]string{false: warning, true: ""} {
		if got := f.lastWords(&ledger.Instance{Used: used, Output: []byte(warning)}); got != want {
			t.Errorf("after a message: %t; the last words are %q", used, got)
		}
	}
}
