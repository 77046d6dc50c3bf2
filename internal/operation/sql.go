package operation

import (
	"regexp"
	"strings"
	"sync"
)

// Strings and comments. A backslash escapes a quote in MySQL, and in PostgreSQL only after an E.
var (
	postgresLiteral = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?s)\b[eE]'(?:\\.|[^'\\])*'|'[^']*'|\$\$.*?\$\$|--[^\n]*|/\*.*?\*/`)
	})
	mysqlLiteral = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?s)'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|--\s[^\n]*|/\*.*?\*/`)
	})
)

// Code returns an SQL statement with spaces in place of its strings and comments, so that positions stay.
func (o Operation) Code() string {
	literal := postgresLiteral
	if o.Protocol == MySQL {
		literal = mysqlLiteral
	}
	return literal().ReplaceAllStringFunc(o.Text, func(s string) string { return strings.Repeat(" ", len(s)) })
}

// statements returns an operation like o for each statement of a query.
func statements(o Operation, query string) (ops []Operation) {
	o.Text = query
	for code := range strings.SplitSeq(o.Code(), ";") {
		if o.Text = strings.TrimSpace(query[:len(code)]); strings.TrimSpace(code) != "" {
			ops = append(ops, o)
		}
		query = query[min(len(query), len(code)+1):]
	}
	return ops
}

// call matches a statement that begins with a procedure or a function, and captures the function's name.
var call = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?is)^\s*(?:(?:CALL|DO|EXECUTE)\b|SELECT\s+(?:[^(]*?\bFROM\s+)?([\w."]+)\()`)
})

// builtIn matches common functions that change no table.
var builtIn = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?i)^(pg_.*|count|sum|min|max|avg|exists|coalesce|cast|distinct|now|version|current_\w+|set_config|nextval)$`)
})

// Calls reports whether an SQL statement runs code that is stored on the server, and may thus do anything.
func (o Operation) Calls() bool {
	m := call().FindStringSubmatch(o.Code())
	return m != nil && !builtIn().MatchString(m[1])
}

// Opaque reports whether the request does not show what a database does with it.
func (o Operation) Opaque() bool {
	return o.Protocol == TLS || (o.Protocol == PostgreSQL || o.Protocol == MySQL) && (o.Text == "" || o.Calls())
}
