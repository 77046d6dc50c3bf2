package labs

import (
	"cmp"
	"errors"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/mock"
)

// ProbeKind says how a probe reaches the program's work. Package probe has a reader for each kind.
type ProbeKind string

// The kinds of probes.
const (
	ProbeHTTP     ProbeKind = "http"
	ProbeCommand  ProbeKind = "exec"
	ProbeSent     ProbeKind = "sent" // the messages that the program has published
	ProbeMock     ProbeKind = "mock" // the requests that the mocks have carried out
	ProbePostgres ProbeKind = "postgres"
	ProbeSQLite   ProbeKind = "sqlite"
)

// ProbeForms lists the forms of a probe, for error messages.
const ProbeForms = "FILE: SELECT key FROM table, postgres://USER@HOST/DATABASE: SELECT ..., " +
	"an http:// address, exec: COMMAND, sent, or mock"

// Probe is a parsed probe or seed.
type Probe struct {
	Kind   ProbeKind
	Text   string // as the user wrote it
	Target string // the address, file or command
	Query  string // for a database
}

// Reads reports whether the probe reads a file or a server, as moments name them. A server is
// recognized by its port.
func (p Probe) Reads(target string) bool {
	if p.Kind == ProbeMock {
		return strings.HasPrefix(target, mock.Prefix)
	}
	if p.Kind == ProbeSQLite {
		probed, _ := filepath.Abs(p.Target) // without a working directory nothing runs
		written, _ := filepath.Abs(target)
		return probed == written
	}
	port := serverPort.FindString(target)
	if u, err := url.Parse(p.Target); err == nil && p.Kind != ProbeCommand {
		usual := map[string]string{"http": "80", "https": "443", "postgres": "5432", "postgresql": "5432"}
		return port != "" && port[1:] == cmp.Or(u.Port(), u.Query().Get("port"), usual[u.Scheme])
	}
	numbers := strings.FieldsFunc(p.Target, func(r rune) bool { return r < '0' || r > '9' })
	return port != "" && slices.Contains(numbers, port[1:])
}

// serverPort matches the end of an address, and of the path of PostgreSQL's socket.
var serverPort = regexp.MustCompile(`[:.]\d+$`)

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
	word := func(text string) (string, string, bool) { return "", "", text == string(ProbeSent) }
	filter := func(text string) (string, string, bool) {
		word, rest, _ := strings.Cut(text, ":")
		return strings.TrimSpace(rest), "", word == string(ProbeMock)
	}
	query := func(text string) (string, string, bool) { return strings.Cut(text, ": ") }
	return []probeForm{
		{kind: ProbeHTTP, prefixes: []string{"http://", "https://"}, split: address},
		{kind: ProbeCommand, prefixes: []string{"exec:"}, split: command},
		{kind: ProbeSent, prefixes: []string{string(ProbeSent)}, split: word},
		{kind: ProbeMock, prefixes: []string{string(ProbeMock)}, split: filter},
		{kind: ProbePostgres, prefixes: []string{"postgres://", "postgresql://"}, split: query},
		{kind: ProbeSQLite, prefixes: []string{""}, split: query},
	}
}

// ProbeKinds lists the kinds of probes.
func ProbeKinds() (kinds []ProbeKind) {
	for _, form := range probeForms() {
		kinds = append(kinds, form.kind)
	}
	return kinds
}

// ParseProbe reads a probe or a seed.
func ParseProbe(text string) (Probe, error) {
	for _, form := range probeForms() {
		for _, prefix := range form.prefixes {
			if target, query, ok := form.split(text); ok && strings.HasPrefix(text, prefix) {
				return Probe{Kind: form.kind, Text: text, Target: target, Query: query}, nil
			}
		}
	}
	return Probe{}, errors.New("a probe is " + ProbeForms)
}

// noPassword is the error for a password in a lab, because every run folder keeps a copy of the
// lab.
const noPassword = "an address with a password would be kept with every run: " +
	"set PGPASSWORD for PostgreSQL, or use exec: COMMAND"

func (c *checker) probe(at, text string) {
	c.refuse(hasPassword(text), at, noPassword)
	if _, err := ParseProbe(text); err != nil {
		c.fail(at, "%v", err)
	}
}

func hasPassword(probe string) bool {
	at, _, _ := strings.Cut(probe, ": ")
	u, err := url.Parse(at)
	if err != nil || u.User == nil {
		return false
	}
	_, has := u.User.Password()
	return has
}
