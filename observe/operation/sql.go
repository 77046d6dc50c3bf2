package operation

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

// Strings and comments. A backslash escapes a quote in MySQL, and in PostgreSQL only after an E.
var (
	postgresLiteral = lazy.Regexp(`(?s)\b[eE]'(?:\\.|[^'\\])*'|'[^']*'|\$\$.*?\$\$|--[^\n]*|/\*.*?\*/`)
	mysqlLiteral    = lazy.Regexp(`(?s)'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*"|--\s[^\n]*|/\*.*?\*/`)
)

// Code returns an SQL statement with spaces instead of its strings and comments, so that positions stay.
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

var (
	procedure = lazy.Regexp(`(?i)^\s*(CALL|DO|EXECUTE)\b`)
	mayCall   = lazy.Regexp(`(?i)^[\s(]*(SELECT|WITH|VALUES|SET)\b`)
	// function matches a name before a parenthesis. The first group is set if that name is a table or a type.
	function = lazy.Regexp("(?i)(\\b(?:INTO|AS|WITH)\\s+|::)?([\\pL_\"`][\\pL\\w.$\"`]*)\\s*\\(")
	// harmless matches the keywords and the common built-in functions that change no table.
	harmless = lazy.Regexp(`(?i)^(select|from|join|on|using|where|and|or|not|in|any|all|exists|as|by|over|filter|values|when|then|else|` +
		`union|lateral|distinct|having|limit|offset|between|like|array|row|cast|extract|conflict|materialized|` +
		`count|sum|min|max|avg|\w+_agg|row_number|coalesce|nullif|ifnull|if|greatest|least|lower|upper|length|concat|abs|round|floor|unnest|` +
		`now|date|date_(trunc|part|add|sub)|make_interval|to_(char|date|jsonb?)|(to|clock|statement|unix|utc)_timestamp|current_(setting|schemas?|database|timestamp)|` +
		`version|user|set_config|nextval|last_insert_id|hashtext|pg_(try_)?advisory_\w+|pg_backend_pid|pg_get_\w+|pg_\w+_is_visible|format_type|pg_is_in_recovery)$`)
)

// Calls reports whether an SQL statement may run code that is stored on the server, and may thus do anything.
func (o Operation) Calls() bool {
	code := o.Code()
	if !mayCall().MatchString(code) {
		return procedure().MatchString(code)
	}
	return callsFunction(code)
}

func callsFunction(code string) bool {
	return slices.ContainsFunc(function().FindAllStringSubmatch(code, -1), func(m []string) bool {
		return m[1] == "" && !harmless().MatchString(strings.TrimPrefix(m[2], "pg_catalog."))
	})
}

// Opaque reports whether the request does not show what a database does with it.
func (o Operation) Opaque() bool {
	return o.Effect == Change && (o.Protocol == TLS || o.isSQL() && (o.Text == "" || o.Calls()))
}

var forUpdate = lazy.Regexp(`(?i)\bFOR\s+(NO\s+KEY\s+)?UPDATE\b`)

// Locks reports whether a query keeps other transactions from locking or changing the rows that it reads.
func (o Operation) Locks() bool { return o.isSQL() && forUpdate().MatchString(o.Code()) }

func (o Operation) isSQL() bool { return o.Protocol == PostgreSQL || o.Protocol == MySQL }

var (
	// conditional matches the changes that may find nothing to do. If a plain INSERT reports no row, a trigger has
	// put the row elsewhere.
	conditional = lazy.Regexp(`(?is)^\s*(UPDATE|DELETE|MERGE|INSERT\b.*\b(SELECT|CONFLICT|IGNORE|DUPLICATE))\b`)
	sqlWith     = lazy.Regexp(`(?i)\bWITH\b`)
)

// countsRows reports whether the server's count of rows covers all that an SQL statement does.
func (o Operation) countsRows() bool {
	code := o.Code()
	return conditional().MatchString(code) && !sqlWith().MatchString(code) && !callsFunction(code)
}
