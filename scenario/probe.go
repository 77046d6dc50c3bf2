package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

// ProbeKind says how a probe reaches the program's work. Package probe has a reader for each kind.
type ProbeKind string

// The kinds of probes.
const (
	ProbeHTTP     ProbeKind = "http"
	ProbeCommand  ProbeKind = "exec"
	ProbeSent     ProbeKind = "sent"  // the messages that the program has published
	ProbeState    ProbeKind = "state" // the messages whose footprint is in the program's stores
	ProbeMock     ProbeKind = "mock"  // the requests that the mocks have carried out
	ProbePostgres ProbeKind = "postgres"
	ProbeSQLite   ProbeKind = "sqlite"
	ProbeMySQL    ProbeKind = "mysql" // also MariaDB
	ProbeRedis    ProbeKind = "redis"
	ProbeMongo    ProbeKind = "mongodb"
	ProbeFile     ProbeKind = "file" // the lines of files
	ProbeDir      ProbeKind = "dir"  // the names of the files in a folder
)

const allProbeForms = "FILE: SELECT key FROM table, postgres://USER@HOST/DATABASE: SELECT ..., " +
	"mysql://USER@HOST/DATABASE: SELECT ..., redis://HOST: LRANGE KEY 0 -1, " +
	"mongodb://HOST/DATABASE: COLLECTION.find(), file: PATH, dir: PATH, an http:// address, exec: COMMAND, sent, or mock"

// Probe is a parsed probe or seed.
type Probe struct {
	Kind   ProbeKind
	Text   string // as the user wrote it
	Target string // the address, file or command
	Query  string // for a database; for files, the clause "AS times" or nothing
	// Password replaces the password from the environment. A probe's text never has a password.
	Password string
}

// probeForm recognizes a kind of probe by its beginning, and splits the text into its parts.
type probeForm struct {
	kind     ProbeKind
	prefixes []string
	split    func(text string) (target, query string, ok bool)
}

// probeForms returns the table of kinds. The first form that fits wins.
func probeForms() []probeForm {
	address := func(text string) (string, string, bool) { return text, "", true }
	command := func(text string) (string, string, bool) { return strings.TrimPrefix(text, "exec:"), "", true }
	word := func(text string) (string, string, bool) {
		return "", "", text == string(ProbeSent) || text == string(ProbeState)
	}
	filter := func(text string) (string, string, bool) {
		word, rest, _ := strings.Cut(text, ":")
		return strings.TrimSpace(rest), "", word == string(ProbeMock)
	}
	query := func(text string) (string, string, bool) { return strings.Cut(text, ": ") }
	return []probeForm{
		{kind: ProbeHTTP, prefixes: []string{"http://", "https://"}, split: address},
		{kind: ProbeCommand, prefixes: []string{"exec:"}, split: command},
		{kind: ProbeSent, prefixes: []string{string(ProbeSent)}, split: word},
		{kind: ProbeState, prefixes: []string{string(ProbeState)}, split: word},
		{kind: ProbeMock, prefixes: []string{string(ProbeMock)}, split: filter},
		{kind: ProbeFile, prefixes: []string{"file:"}, split: splitPath},
		{kind: ProbeDir, prefixes: []string{"dir:"}, split: splitPath},
		{kind: ProbePostgres, prefixes: []string{"postgres://", "postgresql://"}, split: query},
		{kind: ProbeMySQL, prefixes: []string{"mysql://", "mysql2://", "mariadb://"}, split: query},
		{kind: ProbeRedis, prefixes: []string{"redis://", "rediss://"}, split: query},
		{kind: ProbeMongo, prefixes: []string{"mongodb://", "mongodb+srv://"}, split: query},
		{kind: ProbeSQLite, prefixes: []string{""}, split: query},
	}
}

var (
	// sqlStart tells a query for a SQLite database named file or dir from a path.
	sqlStart = lazy.Regexp(
		`(?i)^\s*(--|/\*|(SELECT|WITH|VALUES|PRAGMA|INSERT|REPLACE|UPDATE|DELETE|CREATE|DROP|ALTER|BEGIN)[\s(*;'"])`)
	timesClause = lazy.Regexp(`(?i)(?:\s+/\s*(\d+(?:\.\d+)?))?\s+AS\s+times\s*$`)
	urlScheme   = lazy.Regexp(`^[A-Za-z][\w+.:-]*://`)
	// driverName matches the additions of JDBC and SQLAlchemy to a scheme.
	driverName = lazy.Regexp(`^(?:jdbc:)?(postgres|postgresql|mysql|mariadb)(?:\+\w+)?://`)
	password   = lazy.Regexp(`^[A-Za-z][\w+.:-]*://[^/@:\s]*:([^/\s]*)@`)
)

func splitPath(text string) (path, times string, ok bool) {
	_, rest, _ := strings.Cut(text, ":")
	_, query, _ := strings.Cut(text, ": ")
	times = timesClause().FindString(rest)
	path = strings.TrimSpace(strings.TrimSuffix(rest, times))
	return path, times, path != "" && !sqlStart().MatchString(query) && !strings.HasPrefix(rest, "//")
}

// CutTimes removes the clause "[/ AMOUNT] AS times" from the end of a query. amount is "1" if the
// clause names no amount, and "" without a clause.
func CutTimes(query string) (rest, amount string) {
	m := timesClause().FindStringSubmatch(query)
	switch {
	case m == nil:
		return query, ""
	case m[1] == "":
		m[1] = "1"
	}
	return strings.TrimSuffix(query, m[0]), m[1]
}

// ParseProbe reads a probe or a seed.
func ParseProbe(text string) (Probe, error) {
	plain := driverName().ReplaceAllString(text, "$1://")
	scheme := urlScheme().FindString(plain)
	for _, form := range probeForms() {
		for _, prefix := range form.prefixes {
			target, query, ok := form.split(plain)
			switch {
			case !strings.HasPrefix(plain, prefix), prefix == "" && scheme != "":
			case ok:
				return Probe{Kind: form.kind, Text: text, Target: target, Query: query}, nil
			case prefix == scheme && scheme != "":
				return Probe{}, errors.New(`the address needs a colon, a space and a query; a probe is ` + allProbeForms)
			}
		}
	}
	if scheme != "" {
		return Probe{}, fmt.Errorf("mqlab has no client for %s; use the store's own client, as in "+
			`'exec: cqlsh -e "SELECT id FROM shop.payments"'; a probe is %s`, scheme, allProbeForms)
	}
	return Probe{}, errors.New("a probe is " + allProbeForms)
}

// PasswordVariable returns the environment variable from which a kind takes its password, or "".
func (k ProbeKind) PasswordVariable() string {
	return map[ProbeKind]string{
		ProbePostgres: "PGPASSWORD", ProbeMySQL: "MYSQL_PWD", ProbeRedis: "REDISCLI_AUTH", ProbeMongo: "MONGODB_PASSWORD",
	}[k]
}

// noPassword is the error for a password in a lab, because every run folder keeps a copy of the
// lab.
const noPassword = "an address with a password would be kept with every run: " +
	"keep only the user in it, and pass --login USER:PASSWORD, or set PGPASSWORD, MYSQL_PWD, REDISCLI_AUTH or MONGODB_PASSWORD"

func (c *checker) probe(at, text string) {
	c.refuse(hasPassword(text), at, noPassword)
	if _, err := ParseProbe(text); err != nil {
		c.fail(at, "%v", err)
	}
}

// seed refuses a password, and an address without a client or without a statement.
func (c *checker) seed(text string) {
	if urlScheme().MatchString(text) {
		c.probe("$.seed", text)
	}
}

// hasPassword reports whether an address has a password that is more than a variable.
func hasPassword(probe string) bool {
	m := password().FindStringSubmatch(probe)
	return m != nil && (m[1] == "" || variable.FindString(m[1]) != m[1])
}

func (c *checker) state(t *Test) {
	for i, text := range t.Invariants {
		at := fmt.Sprintf("$.test.invariants[%d]", i)
		c.probe(at, text)
		c.refuse(text == string(ProbeSent) || text == string(ProbeState), at, "an invariant needs a query that lists the violations")
	}
	for i, place := range t.Ignore {
		c.refuse(strings.TrimSpace(place) == "", fmt.Sprintf("$.test.ignore[%d]", i), "ignore: expected TABLE or TABLE.COLUMN")
	}
	c.refuse(t.Ordered && t.Probe == string(ProbeState), "$.test.ordered", "ordered requires a probe that lists its rows in the order of handling")
	c.refuse(slices.Contains(t.Events, string(ProbeState)), "$.test.events", "events: expected a probe that lists the events")
}
