package store

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/sandbox/store/sqlitecopy"
	"github.com/mqlab/mqlab/scenario"
)

// sqliteReader reads the mirror of a SQLite database.
type sqliteReader struct {
	sqlReader
	now   *sqlitecopy.Mirror
	first *sqlitecopy.Mirror // the state at the first read; nil without a large table
}

func newSQLite(path string) reader {
	s := &sqliteReader{now: sqlitecopy.New(path)}
	s.dialect, s.file = sqliteDialect, s
	return s
}

func (s *sqliteReader) read(ctx context.Context, c *changes, thorough bool) (r result, err error) {
	brief, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	if err := s.now.Update(brief); errors.Is(err, fs.ErrNotExist) { // the program has removed the database
		return r, nil
	} else if err != nil {
		return r, err
	}
	if s.db, err = connect.SQLite(ctx, scenario.Probe{Target: s.now.Path()}, true); err != nil {
		return r, fmt.Errorf("open the copy: %w", err)
	}
	defer s.sqlReader.close()
	if s.first != nil {
		if _, err := s.db.ExecContext(ctx, "ATTACH ? AS earlier", s.first.Path()); err != nil {
			return r, fmt.Errorf("open the first copy: %w", err)
		}
	}
	s.version, c.opaque = strconv.Itoa(s.now.Version), true
	return s.sqlReader.read(ctx, c, thorough)
}

// digest sums up the pages that a table had at first. A table cannot gain a page without changing one of those.
func (s *sqliteReader) digest(ctx context.Context, t *sqlTable) (string, error) {
	if t.pages == nil {
		pages, err := s.records(ctx, "SELECT pageno FROM dbstat WHERE name = ?", t.id)
		if err != nil {
			return "", err
		}
		for _, r := range pages {
			page, _ := strconv.Atoi(r[0]) // the column is an integer
			t.pages = append(t.pages, page)
		}
	}
	// The pages of a table that was dropped and created again may stay as they were.
	definition, err := s.records(ctx, "SELECT rootpage, sql FROM sqlite_schema WHERE type = 'table' AND name = ?", t.id)
	if err != nil {
		return "", err
	}
	return fmt.Sprint(definition, s.now.Sum(t.pages)), nil
}

func (s *sqliteReader) close() {
	if s.now.Close(); s.first != nil {
		s.first.Close()
	}
}
