package store

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"time"
)

// sqlTable is the source for an SQL table. Its records have the columns of the key, and then all columns.
type sqlTable struct {
	tracked
	in         *sqlReader
	quoted, id string
	keys       []string // quoted
	keyType    string   // of the first column of the key
	types      []*sql.ColumnType
	pages      []int // of a dormant SQLite table
}

// describe reads the keys and the columns.
func (t *sqlTable) describe(ctx context.Context) error {
	keys, keysErr := t.in.records(ctx, t.in.dialect.keys, t.id)
	references, referencesErr := t.in.records(ctx, t.in.dialect.references, t.id)
	t.keys, t.References = nil, nil
	for _, key := range keys {
		t.keys, t.keyType = append(t.keys, t.in.dialect.quoted(key[0])), keys[0][1]
	}
	for i, r := range references {
		if i == 0 || r[0] != references[i-1][0] {
			t.References = append(t.References, Reference{Table: r[2]})
		}
		last := &t.References[len(t.References)-1]
		last.Columns, last.To = append(last.Columns, r[1]), append(last.To, r[3])
	}
	return cmp.Or(keysErr, referencesErr, t.scan(ctx, "LIMIT 0", nil, nil))
}

func (t *sqlTable) prepare(ctx context.Context) (older size, err error) {
	if err := t.describe(ctx); err != nil {
		return older, err
	}
	lengths := []string{"0"}
	for _, c := range t.types {
		lengths = append(lengths, "coalesce("+t.in.dialect.length(c)+", 0)")
	}
	const measure = "SELECT count(*), coalesce(sum(n), 0) FROM (SELECT %s AS n FROM %s t LIMIT %d) lengths"
	err = t.in.tx.QueryRowContext(ctx, fmt.Sprintf(measure, strings.Join(lengths, " + "), t.quoted, largeTable+1)).Scan(&older.rows, &older.bytes)
	return older, err
}

func (t *sqlTable) digest(ctx context.Context) (string, error) {
	if t.in.file != nil {
		return t.in.file.digest(ctx, t)
	}
	sums, err := t.in.records(ctx, "SELECT count(*), sum("+t.in.dialect.rowSum(t.Columns)+") FROM "+t.quoted+" t")
	if err != nil {
		return "", err
	}
	return fmt.Sprint(sums), nil
}

func (t *sqlTable) all(ctx context.Context, visit visitor) error {
	err := t.scan(ctx, "", nil, visit)
	t.prepared, t.young = err == nil, true // after an error, the key may have another name
	return err
}

// selection returns the query for the records, up to the table's name.
func (t *sqlTable) selection() string {
	return "SELECT " + strings.Join(append(slices.Clip(t.keys), "t.* FROM "), ", ")
}

func (t *sqlTable) scan(ctx context.Context, clause string, args []any, visit visitor) error {
	return t.in.query(ctx, t.selection()+t.quoted+" t "+clause, args, func(columns []*sql.ColumnType) {
		t.types, t.Columns = columns[min(len(t.keys), len(columns)):], nil
		for _, c := range t.types {
			t.Columns = append(t.Columns, c.Name())
		}
	}, visit)
}

func (t *sqlTable) key(r record) string { return strings.Join(r[:len(t.keys)], " ") }

func (t *sqlTable) row(r record) Row {
	row := newRow(t.key(r))
	for i, value := range r[len(t.keys):] {
		if kind := t.types[i].DatabaseTypeName(); kind == "DATETIME" || kind == "TIMESTAMP" { // MySQL sends them as text
			if at, err := time.Parse(time.DateTime, value); err == nil {
				value = text(at)
			}
		}
		row.set(t.Columns[i], value)
	}
	return row
}
