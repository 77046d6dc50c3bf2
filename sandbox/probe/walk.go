package probe

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// Visitor gets a row as text, and reports whether it wants more rows of that table. It may get a row twice.
type Visitor func(table, row string) bool

// Scope says which part of a server Walk has read.
type Scope struct {
	Database string
	Whole    bool // the server has no other database
}

// Walk reads all tables, collections or keys in the database of a probe. A key is a table, and its own only row.
func Walk(ctx context.Context, p scenario.Probe, visit Visitor) (scope Scope, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	switch p.Kind {
	case scenario.ProbeRedis:
		return walkRedis(ctx, p, visit)
	case scenario.ProbeMongo:
		p.Query = anyCollection
		err = withMongo(ctx, p, func(db *mongo.Database, _ mongoCall) error {
			scope.Database = db.Name()
			return walkMongo(ctx, db, visit)
		})
		return scope, err
	}
	return eachTable(ctx, p, func(tx *sql.Tx, name, quoted string) error {
		each := func(row []string) bool { return visit(name, strings.Join(row, "\t")) }
		more, err := eachRow(ctx, tx, "SELECT * FROM "+quoted+" LIMIT 1", each) // spares the server a large table
		if more && err == nil {
			_, err = eachRow(ctx, tx, "SELECT * FROM "+quoted, each)
		}
		return err
	})
}

// anyCollection stands in for the user's query, which a walk does not need.
const anyCollection = "any.find()"

// tableReader gets the plain and the quoted name of an SQL table.
type tableReader func(tx *sql.Tx, name, quoted string) error

func eachTable(ctx context.Context, p scenario.Probe, read tableReader) (Scope, error) {
	switch p.Kind {
	case scenario.ProbePostgres:
		return database(connect.Postgres).walk(ctx, p, postgresCatalog, read)
	case scenario.ProbeMySQL:
		return database(connect.MySQL).walk(ctx, p, mysqlCatalog, read)
	case scenario.ProbeSQLite:
		return onSnapshot(ctx, p, func(ctx context.Context, p scenario.Probe) (Scope, error) {
			return database(connect.SQLite).walk(ctx, p, sqliteCatalog, read)
		})
	}
	return Scope{}, fmt.Errorf("list the tables of the probe %q: %w", p.Text, errors.ErrUnsupported)
}

// catalog holds the queries for the Scope of a database, and for the plain and the quoted name of each table.
type catalog struct{ scope, tables string }

var (
	// Without row_security, a query fails instead of hiding rows.
	postgresCatalog = catalog{
		`SELECT current_database(), set_config('row_security', 'off', true) = 'off' AND NOT EXISTS
			(SELECT FROM pg_database WHERE NOT datistemplate AND datname NOT IN ('postgres', current_database()))`,
		`SELECT relname::text, oid::regclass::text FROM pg_class WHERE pg_relation_is_updatable(oid, true) > 0
			AND (has_any_column_privilege(oid, 'SELECT, UPDATE') OR has_table_privilege(oid, 'DELETE, TRUNCATE'))
			AND relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'`,
	}
	mysqlCatalog = catalog{
		`SELECT DATABASE(), count(*) = 0 FROM information_schema.tables
			WHERE table_schema NOT IN (DATABASE(), 'information_schema', 'mysql', 'performance_schema', 'sys')`,
		"SELECT table_name, CONCAT('`', REPLACE(table_name, '`', '``'), '`') FROM information_schema.tables WHERE table_schema = DATABASE()",
	}
	sqliteCatalog = catalog{
		`SELECT '', true`,
		`SELECT name, format('"%w"', name) FROM sqlite_schema WHERE type = 'table' AND rootpage > 0 AND name NOT GLOB 'sqlite_*'`,
	}
)

func (open database) walk(ctx context.Context, p scenario.Probe, c catalog, read tableReader) (scope Scope, err error) {
	db, err := open(ctx, p, true)
	if err != nil {
		return scope, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	tx, err := db.BeginTx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return scope, err
	}
	defer tx.Rollback() //nolint:errcheck // read-only
	var tables [][]string
	if err = tx.QueryRowContext(ctx, c.scope).Scan(&scope.Database, &scope.Whole); err == nil {
		_, err = eachRow(ctx, tx, c.tables, func(row []string) bool { tables = append(tables, row); return true })
	}
	for i := 0; i < len(tables) && err == nil; i++ {
		err = read(tx, tables[i][0], tables[i][1])
	}
	return scope, err
}

// eachRow passes rows to visit until visit returns false, and returns its last answer.
func eachRow(ctx context.Context, tx *sql.Tx, query string, visit func([]string) bool) (more bool, err error) {
	rows, err := tx.QueryContext(ctx, query)
	if err != nil {
		return false, err
	}
	defer rows.Close() //nolint:errcheck // Err returns the error
	for rows.Next() {
		row, err := columnsOf(rows)
		if more = err == nil && visit(row); !more {
			return false, err
		}
	}
	return more, rows.Err()
}

// columnsOf returns the current row as texts.
func columnsOf(rows *sql.Rows) ([]string, error) {
	names, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	values, texts := make([]any, len(names)), make([]string, len(names))
	for i := range values {
		values[i] = new(any)
	}
	err = rows.Scan(values...)
	for i, value := range values {
		texts[i] = connect.Text(*value.(*any))
	}
	return texts, err
}

func walkRedis(ctx context.Context, p scenario.Probe, visit Visitor) (Scope, error) {
	const mostKeys = 100_000
	c, err := connect.Redis(ctx, p)
	if err != nil {
		return Scope{}, err
	}
	defer c.Close() //nolint:errcheck // read-only
	if c.DBSize(ctx).Val() > mostKeys {
		return Scope{}, fmt.Errorf("list the keys: there are more than %d", mostKeys)
	}
	keys := c.Scan(ctx, 0, "", 1000).Iterator()
	for key := range keys.Vals(ctx) {
		visit(key, key)
	}
	return Scope{Database: strconv.Itoa(c.Options().DB)}, keys.Err()
}

func walkMongo(ctx context.Context, db *mongo.Database, visit Visitor) error {
	names, err := db.ListCollectionNames(ctx, bson.D{{Key: "type", Value: bson.D{{Key: "$ne", Value: "view"}}}})
	for _, name := range names {
		found, err := db.Collection(name).Find(ctx, bson.D{})
		if err != nil {
			return err
		}
		for found.Next(ctx) && visit(name, found.Current.String()) {
			continue
		}
		if err := errors.Join(found.Err(), found.Close(ctx)); err != nil {
			return err
		}
	}
	return err
}
