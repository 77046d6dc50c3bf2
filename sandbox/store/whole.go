package store

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/sandbox/store/sqlitecopy"
	"github.com/mqlab/mqlab/scenario"
)

// Visit gets a whole table under the name by which it was asked for, or why the table cannot be read.
type Visit func(name string, t Table, err error)

// ReadWhole reads some tables or collections of a database on a server. For Redis the names are keys, and each key
// comes as a part of its family. A name that does not exist may be left out.
func ReadWhole(ctx context.Context, p scenario.Probe, names []string, visit Visit) error {
	r, err := open(ctx, p)
	if err != nil {
		return err
	}
	defer r.close()
	return r.(wholeReader).whole(ctx, names, func(name string, t Table, err error) {
		t.Kind = p.Kind
		visit(name, t, err)
	})
}

type wholeReader interface {
	whole(ctx context.Context, names []string, visit Visit) error
}

func (t *tracked) whole(ctx context.Context, visit Visit) {
	t.young = true
	t.refresh(ctx, newChanges(), "", true)
	visit(t.Name, t.Table, withLimit(t.err, t.Name+" has"))
	t.Rows, t.rows = nil, nil
}

// withTables calls use with the tables and the materialized views, in a transaction.
func (s *sqlReader) withTables(ctx context.Context, use func([]*sqlTable) error) (err error) {
	if s.tx, err = s.db.BeginTx(ctx, &sql.TxOptions{ReadOnly: true, Isolation: sql.LevelRepeatableRead}); err != nil {
		return fmt.Errorf("begin a transaction: %w", err)
	}
	defer s.tx.Rollback() //nolint:errcheck // read-only
	tables, err := s.list(ctx, s.dialect.tables, s.dialect.views)
	if err != nil {
		return err
	}
	return use(tables)
}

func (s *sqlReader) whole(ctx context.Context, names []string, visit Visit) error {
	return s.withTables(ctx, func(tables []*sqlTable) (err error) {
		for _, t := range tables {
			if !slices.Contains(names, t.Name) {
				continue
			}
			if t.whole(ctx, visit); t.failed() && s.dialect.kind == scenario.ProbePostgres {
				_, err = s.tx.ExecContext(ctx, "ROLLBACK TO reading")
			}
		}
		return err
	})
}

func (s *mongoReader) whole(ctx context.Context, names []string, visit Visit) error {
	for _, name := range names {
		t := tracked{Table: Table{Name: name}, source: collection{s.db.Collection(name)}, prepared: true}
		t.whole(ctx, visit)
	}
	return ctx.Err()
}

func (s *redisReader) whole(ctx context.Context, names []string, visit Visit) error {
	for batch := range slices.Chunk(names, largeTable) {
		s.order = nil
		for _, name := range batch {
			s.order = append(s.order, &redisKey{name: name, family: general(name), measured: true})
		}
		if err := s.fetch(ctx, nil); err != nil {
			return fmt.Errorf("read the keys: %w", err)
		}
		if err := s.addExpiries(ctx); err != nil {
			return fmt.Errorf("read the expiries: %w", err)
		}
		for _, k := range s.order {
			if err := s.markPending(ctx, k); err != nil {
				return fmt.Errorf("read the pending entries of %s: %w", k.name, err)
			}
			visit(k.name, Table{Name: k.family, Rows: k.rows}, k.err)
		}
	}
	return nil
}

// DataFile returns the file whose data a path holds: a SQLite database for its journal, and else the path itself. The
// result is empty for a cache of a runtime.
func DataFile(v confine.View, path string) string {
	if database := sqliteSuffix().ReplaceAllString(path, ""); sqlitecopy.IsSQLite(v.Path(database)) {
		return database
	}
	if noData().MatchString(path) {
		return ""
	}
	return path
}

// ReadFile reads all tables of a SQLite database, or another file as a part of its family. The file has a row with its
// path and its permissions. A binary file has its digest there, and a text has further rows for its lines or for its JSON.
// The content of gzip and zip files is read likewise.
func ReadFile(ctx context.Context, v confine.View, path string, visit Visit) error {
	info, err := os.Lstat(v.Link(path))
	var content, mode string
	if err == nil {
		mode = info.Mode().String()
	}
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENOTDIR):
		return nil
	case err != nil:
	case info.Mode()&fs.ModeSymlink != 0:
		content, err = os.Readlink(v.Link(path))
	case !info.Mode().IsRegular():
	case sqlitecopy.IsSQLite(v.Path(path)):
		return readSQLite(ctx, v, path, visit)
	case info.Size() > int64(mostKept.bytes):
		err = fmt.Errorf("%w (the file has more than %d MB)", errTooMany, mostKept.bytes>>20)
	default:
		content, err = readPart(v.Path(path), 0, info.Size())
	}
	members, tooLarge := unpack(path, content, mostKept.bytes)
	var rows []Row
	for _, m := range members {
		rows = append(rows, m.rows(mode)...)
	}
	visit(path, Table{Kind: scenario.ProbeFile, Name: general(path), Rows: rows}, cmp.Or(err, tooLarge))
	return nil
}

func (m member) rows(mode string) []Row {
	if isBinary(m.content) {
		return []Row{newRow(m.path, "path", m.path, "mode", mode, "content", fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(m.content))))}
	}
	f := file{path: strings.TrimSuffix(m.path, ".gz"), seen: true}
	f.parse(m.content, 0)
	return append(f.rows, newRow("", "path", m.path, "mode", mode))
}

func readSQLite(ctx context.Context, v confine.View, path string, visit Visit) error {
	mirror := sqlitecopy.New(v.Path(path))
	defer mirror.Close()
	if err := mirror.Update(ctx); err != nil {
		return err
	}
	return withSQLite(ctx, mirror, func(tables []*sqlTable) error {
		for _, t := range tables {
			t.Kind, t.Store = scenario.ProbeSQLite, path
			t.whole(ctx, visit)
		}
		return nil
	})
}

// Family returns the name of the table to which a file belongs.
func Family(path string) string { return general(path) }

// IsBinary reports whether a row of ReadFile stands for a binary file.
func IsBinary(r Row) bool { return strings.HasPrefix(r.Values["content"], "sha256:") }
