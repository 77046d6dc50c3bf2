package database

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/sandbox/store"
)

// InnoDB writes its pages late, so triggers note the key of each row that comes, changes or goes in a large table. Some
// changes fire no trigger: a foreign key may cascade, and TRUNCATE, RENAME or an exchange of partitions gives the table's
// name to another ID.

const (
	mysqlLarge = `SELECT table_schema, table_name, engine FROM information_schema.tables
		WHERE table_type = 'BASE TABLE' AND data_length >= ? AND table_schema NOT IN ` + mysqlOwn + " ORDER BY 1, 2"
	mysqlKey = `SELECT column_name FROM information_schema.key_column_usage
		WHERE table_schema = ? AND table_name = ? AND constraint_name = 'PRIMARY' ORDER BY ordinal_position`
	// mysqlCascades lists the tables and the columns whose changes a foreign key passes on to a table.
	mysqlCascades = `SELECT k.referenced_table_schema, k.referenced_table_name, k.referenced_column_name
		FROM information_schema.referential_constraints r JOIN information_schema.key_column_usage k USING (constraint_schema, constraint_name, table_name)
		WHERE constraint_schema = ? AND table_name = ? AND k.referenced_table_name IS NOT NULL
			AND (delete_rule NOT IN ('RESTRICT', 'NO ACTION') OR update_rule NOT IN ('RESTRICT', 'NO ACTION'))`
	// mysqlOldNotes returns the statements that remove the triggers and the notes of an earlier snapshot.
	mysqlOldNotes = "SELECT concat('DROP TRIGGER `', replace(trigger_schema, '`', '``'), '`.', trigger_name)" +
		" FROM information_schema.triggers WHERE trigger_name LIKE ? UNION ALL SELECT concat('DROP TABLE mysql.', table_name)" +
		" FROM information_schema.tables WHERE table_schema = 'mysql' AND table_name LIKE ?"
)

func (m *mysql) follow(ctx context.Context) (map[table]followed, error) {
	large := map[table]followed{}
	return large, withSQL(ctx, m.probe(""), func(db session) error {
		tables, err := db.rows(ctx, mysqlLarge, largeTable)
		err = cmp.Or(err, db.runResults(ctx, mysqlOldNotes, store.NotesPrefix+"%", store.NotesPrefix+"%"))
		var watches []*mysqlWatch
		for _, r := range tables {
			w := &mysqlWatch{at: table{r[0], r[1]}, name: store.NotesOf(r[0], r[1]), mariaDB: m.installation.MariaDB}
			if r[2] == "InnoDB" {
				err = cmp.Or(err, w.begin(ctx, db))
			}
			large[w.at], watches = followed{block: w.block(), suspects: w.suspects}, append(watches, w)
		}
		for _, w := range watches { // all tables of notes exist now
			if w.key != nil && err == nil {
				w.state, err = w.identify(ctx, db)
			}
		}
		return err
	})
}

// mysqlWatch follows a large table.
type mysqlWatch struct {
	at      table
	name    string   // of its notes, and the beginning of those of its triggers
	key     []string // quoted; nil if nothing is noted
	state   string   // see identify
	mariaDB bool
}

func (t table) quoted() string { return backquoted(t.database) + "." + backquoted(t.name) }

func (w *mysqlWatch) notes() string { return "mysql." + w.name }

// keyOf returns the columns of the key in a table or a row.
func (w *mysqlWatch) keyOf(row string) string { return row + "." + strings.Join(w.key, ", "+row+".") }

// block gives each row a block of its own.
func (w *mysqlWatch) block() string {
	if w.key == nil {
		return "''"
	}
	return "concat_ws(' ', hex(concat(t." + strings.Join(w.key, ")), hex(concat(t.") + ")))"
}

func (w *mysqlWatch) begin(ctx context.Context, db session) error {
	columns, err := db.rows(ctx, mysqlKey, w.at.database, w.at.name)
	if err != nil || columns == nil {
		return err
	}
	for _, column := range slices.Concat(columns...) {
		w.key = append(w.key, backquoted(column))
	}
	note := "INSERT INTO " + w.notes() + " VALUES "
	statements := []string{
		"CREATE TABLE " + w.notes() + " ENGINE = InnoDB AS SELECT " + w.keyOf("t") + " FROM " + w.at.quoted() + " t LIMIT 0",
		"CREATE TABLE " + w.notes() + "_cascades (noted int) ENGINE = InnoDB",
		w.trigger(0, w.at, "INSERT", note+"("+w.keyOf("NEW")+")"),
		w.trigger(0, w.at, "UPDATE", note+"("+w.keyOf("OLD")+"), ("+w.keyOf("NEW")+")"),
		w.trigger(0, w.at, "DELETE", note+"("+w.keyOf("OLD")+")"),
	}
	cascades, err := w.cascadeTriggers(ctx, db)
	return cmp.Or(err, db.run(ctx, append(statements, cascades...)...))
}

func (w *mysqlWatch) trigger(number int, on table, event, body string) string {
	return fmt.Sprintf("CREATE TRIGGER %s.%s_%d_%s AFTER %[4]s ON %s FOR EACH ROW %s", backquoted(on.database), w.name, number, event, on.quoted(), body)
}

// cascadeTriggers returns the triggers that note each change which may cascade to the table, also through other tables.
func (w *mysqlWatch) cascadeTriggers(ctx context.Context, db session) (triggers []string, _ error) {
	note := "INSERT INTO " + w.notes() + "_cascades "
	for reached, i := []table{w.at}, 0; i < len(reached); i++ {
		parents, err := db.rows(ctx, mysqlCascades, reached[i].database, reached[i].name)
		if err != nil {
			return nil, err
		}
		for _, r := range parents {
			parent, column, number := table{r[0], r[1]}, backquoted(r[2]), len(triggers)+1
			triggers = append(triggers,
				w.trigger(number, parent, "DELETE", note+"VALUES (1)"),
				w.trigger(number, parent, "UPDATE", note+"SELECT 1 FROM DUAL WHERE NOT BINARY OLD."+column+" <=> BINARY NEW."+column))
			if !slices.Contains(reached, parent) {
				reached = append(reached, parent)
			}
		}
	}
	return triggers, nil
}

// identify returns a text that stays the same for as long as the notes are complete.
func (w *mysqlWatch) identify(ctx context.Context, db session) (string, error) {
	catalog := "innodb_tables"
	if w.mariaDB {
		catalog = "innodb_sys_tables"
	}
	rows, err := db.rows(ctx, `SELECT
		(SELECT concat(count(*), ' ', sum(crc32(concat(name, ' ', table_id)))) FROM information_schema.`+catalog+`),
		(SELECT count(*) FROM information_schema.triggers WHERE trigger_name LIKE ?),
		(SELECT count(*) FROM `+w.notes()+`_cascades)`, w.name+"%")
	return fmt.Sprint(rows), err
}

func (w *mysqlWatch) suspects(ctx context.Context, s *Server) (suspects *store.Suspects, _ error) {
	if w.key == nil {
		return nil, nil
	}
	err := withSQL(ctx, s.probe(""), func(db session) error {
		state, err := w.identify(ctx, db)
		if state == w.state {
			suspects = &store.Suspects{
				Query: "SELECT DISTINCT " + w.block() + " FROM " + w.notes() + " t",
				Where: "(" + w.keyOf("t") + ") IN (SELECT * FROM " + w.notes() + ")",
			}
		}
		return err
	})
	return suspects, err
}
