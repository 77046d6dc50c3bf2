package store

import (
	"database/sql"
	"reflect"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// dialect holds the SQL of a product. keys and references take a table's ID, and return its columns in order.
type dialect struct {
	kind       scenario.ProbeKind
	quote      string
	begin      string // sets up a transaction
	version    string // a text that changes with each commit
	tables     string // the name, the quoted name and the ID of each base table
	views      string // the same for each materialized view; may be empty
	keys       string // the name and the type of each column of the primary key
	references string // the constraint, the column, the other table and its column
}

func (d dialect) quoted(name string) string {
	return d.quote + strings.ReplaceAll(name, d.quote, d.quote+d.quote) + d.quote
}

// length returns an expression for the bytes in a column.
func (d dialect) length(c *sql.ColumnType) string {
	column := "t." + d.quoted(c.Name())
	if _, isString := c.Length(); isString || d.kind != scenario.ProbePostgres {
		return "octet_length(" + column + ")"
	}
	if c.ScanType().Kind() == reflect.String { // JSON, an array or the like, which may be stored compressed
		return "octet_length(" + column + "::text)"
	}
	return "pg_column_size(" + column + ")"
}

// rowSum returns an expression for a number that changes with a row on a server.
func (d dialect) rowSum(columns []string) string {
	if d.kind == scenario.ProbePostgres {
		return "hashtext(t.xmin::text)" // the transaction that has written the row
	}
	var sums []string
	for _, name := range columns {
		sums = append(sums, "coalesce(crc32(t."+d.quoted(name)+"), -1)")
	}
	return "crc32(concat_ws(' ', " + strings.Join(sums, ", ") + "))"
}

const postgresName = `CASE WHEN nspname = current_schema() THEN '' ELSE nspname || '.' END || relname`

var postgresDialect = dialect{
	kind: scenario.ProbePostgres, quote: `"`,
	// Without row_security, a query fails instead of hiding rows.
	begin:   `SET LOCAL lock_timeout = '100ms'; SET LOCAL row_security = off; SET LOCAL jit = off; SAVEPOINT reading`,
	version: `SELECT txid_current_snapshot()::text`,
	tables: `SELECT ` + postgresName + `, format('%s%I.%I', CASE relkind WHEN 'r' THEN 'ONLY ' END, nspname, relname), c.oid::text
		FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
		WHERE relkind IN ('r', 'p') AND NOT relispartition AND nspname !~ '^(pg_|information_schema$)' ORDER BY 1`,
	views: `SELECT ` + postgresName + `, format('%I.%I', nspname, relname), c.oid::text
		FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'm' AND relispopulated ORDER BY 1`,
	keys: `SELECT attname, atttypid::regtype::text FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
		WHERE contype = 'p' AND conrelid = $1::text::oid ORDER BY array_position(conkey, attnum)`,
	references: `SELECT conname, a.attname, ` + postgresName + `, b.attname
		FROM pg_constraint CROSS JOIN unnest(conkey, confkey) WITH ORDINALITY k(own, other, place)
		JOIN pg_attribute a ON (a.attrelid, a.attnum) = (conrelid, own) JOIN pg_attribute b ON (b.attrelid, b.attnum) = (confrelid, other)
		JOIN pg_class c ON c.oid = confrelid JOIN pg_namespace n ON n.oid = relnamespace
		WHERE conrelid = $1::text::oid AND NOT relispartition ORDER BY conname, place`,
}

var mysqlDialect = dialect{
	kind: scenario.ProbeMySQL, quote: "`",
	begin: `SET lock_wait_timeout = 1, time_zone = '+00:00'`,
	tables: "SELECT table_name, CONCAT('`', REPLACE(table_name, '`', '``'), '`'), table_name" + ` FROM information_schema.tables
		WHERE table_schema = DATABASE() AND table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') ORDER BY 1`,
	keys: `SELECT column_name, data_type FROM information_schema.columns
		WHERE table_schema = DATABASE() AND table_name = ? AND column_key = 'PRI' ORDER BY ordinal_position`,
	references: `SELECT constraint_name, column_name, referenced_table_name, referenced_column_name FROM information_schema.key_column_usage
		WHERE table_schema = DATABASE() AND table_name = ? AND referenced_table_schema = DATABASE() ORDER BY 1, ordinal_position`,
}

var sqliteDialect = dialect{
	kind: scenario.ProbeSQLite, quote: `"`,
	tables: `SELECT name, format('"%w"', name), name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0 AND name NOT GLOB 'sqlite_*' ORDER BY 1`,
	keys: `SELECT name, type, pk FROM pragma_table_info(?1) WHERE pk
		UNION ALL SELECT '_rowid_', 'integer', 0 WHERE NOT EXISTS (SELECT 1 FROM pragma_table_info(?1) WHERE pk) ORDER BY 3`,
	references: `SELECT id, "from", s.name, coalesce("to", (SELECT name FROM pragma_table_info(s.name) WHERE pk = seq + 1))
		FROM pragma_foreign_key_list(?) JOIN sqlite_schema s ON s.type = 'table' AND s.name = "table" COLLATE NOCASE ORDER BY id, seq`,
}
