package store

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/scenario"
)

var (
	integerType = lazy.Regexp(`(?i)^(tiny|small|medium|big)?int(eger)?$`)
	textType    = lazy.Regexp(`(?i)char|text|binary|uuid`)
	uuid        = lazy.Regexp(`^[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$`)
)

// largeSQL makes the queries of a search.
type largeSQL struct {
	*sqlTable
	recent   string   // a condition that every new or changed row meets
	highest  []string // the first column of the key, at the first read
	lastPage int64    // of PostgreSQL's heap, at the first read
}

func (t *sqlTable) follow(ctx context.Context) (finder, error) {
	if t.in.file != nil {
		if find, err := t.in.file.follow(ctx, t); find != nil || err != nil {
			return find, err
		}
	}
	l := &largeSQL{sqlTable: t, recent: "true"}
	s := &search{end: l.end, byKeys: l.byKeys, key: t.key, cheap: t.in.dialect.kind == scenario.ProbePostgres}
	s.scan = func(ctx context.Context, visit visitor) error { return l.where(ctx, "true", nil, visit) }
	if s.cheap {
		const query = `SELECT format('age(t.xmin) <= age(%L::xid)', txid_snapshot_xmin(txid_current_snapshot()) % 4294967296),
			pg_relation_size($1::text::oid) / current_setting('block_size')::int - 1`
		if err := t.in.tx.QueryRowContext(ctx, query, t.id).Scan(&l.recent, &l.lastPage); err != nil {
			return nil, err
		}
	}
	if noted := t.noted(ctx); noted != "" {
		l.recent, s.cheap = noted, true
	}
	if t.keys != nil {
		if err := t.scan(ctx, "ORDER BY 1 DESC LIMIT 1", nil, func(r record) error { l.highest = []string{r[0]}; return nil }); err != nil {
			return nil, err
		}
	}
	return s.start(ctx)
}

// NotesPrefix begins the result of NotesOf.
const NotesPrefix = "mqlab_notes_"

// NotesOf names the table in the database mysql in which a sandbox notes the keys of the changed rows of a large table.
func NotesOf(database, table string) string {
	return fmt.Sprintf("%s%.8x", NotesPrefix, sha256.Sum256([]byte(database+"."+table)))
}

// noted returns a condition for the rows in those notes, or "" if the table has none that this login can read.
func (t *sqlTable) noted(ctx context.Context) string {
	if t.in.dialect.kind != scenario.ProbeMySQL || t.keys == nil {
		return ""
	}
	var database string
	if t.in.tx.QueryRowContext(ctx, "SELECT DATABASE()").Scan(&database) != nil {
		return ""
	}
	notes := "SELECT * FROM mysql." + NotesOf(database, t.Name)
	if _, err := t.in.records(ctx, notes+" LIMIT 0"); err != nil {
		return ""
	}
	return "(" + strings.Join(t.keys, ", ") + ") IN (" + notes + ")"
}

func (l *largeSQL) where(ctx context.Context, condition string, args []any, visit visitor) error {
	return l.scan(ctx, "WHERE "+condition+" AND "+l.recent, args, visit)
}

func (l *largeSQL) end(ctx context.Context, visit visitor) error {
	if l.lastPage <= 0 {
		return l.compare(ctx, ">", l.highest, visit)
	}
	atEnd := fmt.Sprintf("t.ctid >= '(%d,0)'", l.lastPage)
	inGaps := largeSQL{sqlTable: l.sqlTable, recent: l.recent + " AND (" + atEnd + ") IS NOT TRUE"}
	return cmp.Or(l.where(ctx, atEnd, nil, visit), inGaps.compare(ctx, ">", l.highest, visit))
}

func (l *largeSQL) byKeys(ctx context.Context, known, values []string, visit visitor) (err error) {
	const mostParameters = 500
	for keys := range slices.Chunk(distinct(slices.Concat(known, values)), mostParameters) {
		err = cmp.Or(err, l.compare(ctx, "IN", keys, visit))
	}
	return err
}

// compare visits the rows whose key stands in a relation to some values. It leaves out the values of another type.
func (l *largeSQL) compare(ctx context.Context, relation string, values []string, visit visitor) error {
	var list []string
	var args []any
	isInteger, isText := integerType().MatchString(l.keyType), textType().MatchString(l.keyType)
	for _, value := range values {
		switch _, err := strconv.ParseInt(value, 10, 64); {
		case isInteger && err == nil:
			list = append(list, value)
		case !isText, l.keyType == "uuid" && !uuid().MatchString(value):
		case l.in.dialect.kind == scenario.ProbePostgres:
			args, list = append(args, value), append(list, fmt.Sprint("$", len(list)+1))
		default:
			args, list = append(args, value), append(list, "?")
		}
	}
	if list == nil {
		return nil
	}
	return l.where(ctx, fmt.Sprintf("%s %s (%s)", l.keys[0], relation, strings.Join(list, ", ")), args, visit)
}
