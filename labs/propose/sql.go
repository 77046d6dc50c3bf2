package propose

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/labs"
)

// dialect holds the differences between SQL databases.
type dialect struct {
	// columns returns a row "SCHEMA|TABLE|COLUMN" for each column. SCHEMA is empty if a query needs none.
	columns string
	quote   string
	text    string // the type for a cast
}

func dialectOf(kind labs.ProbeKind) dialect {
	return map[labs.ProbeKind]dialect{
		labs.ProbeSQLite: {quote: `"`, text: "TEXT", columns: `SELECT '|' || t.name || '|' || c.name ` +
			`FROM sqlite_master t, pragma_table_info(t.name) c WHERE t.type = 'table' AND t.sql NOT LIKE 'CREATE VIRTUAL%'`},
		labs.ProbePostgres: {quote: `"`, text: "TEXT", columns: `SELECT concat(nullif(table_schema, current_schema), ` +
			`'|', table_name, '|', column_name) FROM information_schema.columns JOIN information_schema.tables ` +
			`USING (table_schema, table_name) WHERE table_type = 'BASE TABLE' ` +
			`AND table_schema NOT IN ('pg_catalog', 'information_schema') ORDER BY ordinal_position`},
		labs.ProbeMySQL: {quote: "`", text: "CHAR", columns: `SELECT concat(if(table_schema <=> database(), '', ` +
			`table_schema), '|', table_name, '|', column_name) FROM information_schema.columns ` +
			`WHERE table_schema = coalesce(database(), table_schema) ` +
			`AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY ordinal_position`},
	}[kind]
}

func (d dialect) quoted(name string) string {
	return d.quote + strings.ReplaceAll(name, d.quote, d.quote+d.quote) + d.quote
}

var (
	plainName = lazy.Regexp(`^[a-z_][a-z0-9_]*$`)
	keyword   = lazy.Regexp(`^(order|group|user|key|keys|table|index|from|to|references|transaction|values|` +
		`check|default|desc|limit|offset|primary|select|where|when|end|row|rows|read|condition|lines|signal)$`)
)

// readable quotes a name only if the name needs quotes.
func (d dialect) readable(name string) string {
	if plainName().MatchString(name) && !keyword().MatchString(name) {
		return name
	}
	return d.quoted(name)
}

type table struct {
	schema, name string
	columns      []string
}

func (t table) spelt(quote func(string) string) string {
	if t.schema == "" {
		return quote(t.name)
	}
	return quote(t.schema) + "." + quote(t.name)
}

func tablesOf(rows []string) (tables []*table) {
	known := map[[2]string]*table{}
	for _, row := range rows {
		schema, rest, _ := strings.Cut(row, "|")
		name, column, _ := strings.Cut(rest, "|")
		id := [2]string{schema, name}
		if known[id] == nil {
			known[id] = &table{schema: schema, name: name}
			tables = append(tables, known[id])
		}
		known[id].columns = append(known[id].columns, column)
	}
	return tables
}

// tables searches the tables of a database, beginning with the tables that the program has named.
func (s *search) tables(ctx context.Context, at store) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	d := dialectOf(at.kind)
	rows, err := at.logIn(ctx, d.columns)
	if err != nil {
		s.cannot(at.name, err)
		return
	}
	tables, mentions := tablesOf(rows), map[*table]int{}
	for _, t := range tables {
		mentions[t] = s.lastMention(candidate{name: t.name})
	}
	slices.SortStableFunc(tables, func(a, b *table) int { return mentions[b] - mentions[a] })
	for i, t := range tables {
		if i == mostPlaces || ctx.Err() != nil {
			s.cannot(fmt.Sprintf("%d more tables of %s", len(tables)-i, at.name), "the database is too large")
			return
		}
		if err := s.table(ctx, at, d, t); err != nil {
			s.cannot("the table "+t.name+" of "+at.name, errors.Unwrap(err))
		}
	}
}

// table proposes the column of a table whose values with a message's number are shortest. Such a
// column is rather a key than a copy of the message.
func (s *search) table(ctx context.Context, at store, d dialect, t *table) error {
	var parts []string
	for i, column := range t.columns {
		value := fmt.Sprintf("CAST(%s AS %s)", d.quoted(column), d.text)
		var holds []string
		for _, n := range s.Numbers { // only digits
			holds = append(holds, value+" LIKE '%"+n+"%'")
		}
		parts = append(parts, fmt.Sprintf("SELECT %d AS i, count(*) AS n, max(length(%s)) AS size FROM %s WHERE %s",
			i, value, t.spelt(d.quoted), strings.Join(holds, " OR ")))
	}
	query := fmt.Sprintf("SELECT i FROM (%s) AS hits WHERE n > 0 ORDER BY abs(n - %d), size, i LIMIT 1",
		strings.Join(parts, " UNION ALL "), len(s.Numbers))
	rows, err := read(ctx, at.address+": "+query, at.password)
	var best int
	if _, none := fmt.Sscan(strings.Join(rows, ""), &best); none != nil {
		return err
	}
	c := candidate{name: t.name, doubt: s.rowsComeFirst(t.name)}
	c.About = fmt.Sprintf("the table %s of %s", t.name, at.name)
	selection := func(quote func(string) string) string {
		return "SELECT " + quote(t.columns[best]) + " FROM " + t.spelt(quote)
	}
	if s.try(ctx, at, selection(d.readable), c) == nil {
		return nil
	}
	return s.try(ctx, at, selection(d.quoted), c) // a name is a further keyword
}

// rowsComeFirst returns a warning if a row of a table or a collection may exist before the work is finished.
func (s *search) rowsComeFirst(name string) string {
	const advice = ", so add a condition for finished work, or a column named times"
	word := regexp.QuoteMeta(strings.ToValidUTF8(name, "")) + `\b`
	updates := regexp.MustCompile("(?i)\\bUPDATE\\s+([\\w\"`]+\\.)?[\"`]?" + word)
	upserts := regexp.MustCompile("(?is)\\bINTO\\s+([\\w\"`]+\\.)?[\"`]?" + word + `.*\b(DO|KEY)\s+UPDATE\b`)
	switch {
	case regexp.MustCompile(`(?i)\b` + word).MatchString(s.Scenario.Seed):
		return "the seed writes there" + advice
	case slices.ContainsFunc(s.Leads, func(l Lead) bool { return updates.Match(l.Data) || upserts.Match(l.Data) }):
		return "the program updates rows there" + advice
	}
	return ""
}
