package testcmd

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/scenario"
)

// sqliteStatement matches the beginning of every text that SQLite can run.
var sqliteStatement = lazy.Regexp(`(?i)^[\s;\x{FEFF}]*($|--|/\*|(ALTER|ANALYZE|ATTACH|BEGIN|COMMIT|CREATE|DELETE|DETACH|DROP|END|EXPLAIN|` +
	`INSERT|PRAGMA|REINDEX|RELEASE|REPLACE|ROLLBACK|SAVEPOINT|SELECT|UPDATE|VACUUM|VALUES|WITH)\b)`)

// defaultProbe returns the probe of a test that names none. The calls to a mock need their own probe, unless an
// experiment compares them with a reference.
func (f *testFlags) defaultProbe() scenario.ProbeKind {
	if len(f.mocks) > 0 && f.compose+f.image != "" {
		return scenario.ProbeMock
	}
	return scenario.ProbeState
}

// checkProbes refuses the probes and the seed that can never work. This is no part of a lab's check, because the saved
// labs of such tests must still open.
func checkProbes(sc *scenario.Scenario) error {
	for _, text := range slices.DeleteFunc(sc.Test.Probes(), hasVariable) {
		if p, _ := scenario.ParseProbe(text); lacksSQL(p) { // the lab's check reports an error
			return exit.Usagef("in the probe %q, %q is taken for a SQLite file, but no SQL follows it; a command begins with exec:", text, p.Target)
		}
	}
	if p, _ := scenario.ParseProbe(sc.Seed); sc.Seed != "" && !hasVariable(sc.Seed) && !canWrite(p) {
		return exit.Usagef("a seed is FILE: SQL, postgres://USER@HOST/DATABASE: SQL, or exec: COMMAND; mysql://, redis:// and mongodb:// work too")
	}
	return nil
}

// hasVariable reports whether a text is known only when the test runs.
func hasVariable(text string) bool { return strings.Contains(text, "${env.") }

func canWrite(p scenario.Probe) bool {
	switch p.Kind {
	case scenario.ProbeCommand:
		return true
	case scenario.ProbeSQLite:
		return !lacksSQL(p)
	}
	return p.Kind.PasswordVariable() != "" // a database server
}

// lacksSQL reports whether a text counts as a SQLite probe only because it has a colon, as "exe: ls" does.
func lacksSQL(p scenario.Probe) bool {
	return p.Kind == scenario.ProbeSQLite && !sqliteStatement().MatchString(p.Query)
}
