package store

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
)

// mysqlReader also finds the other databases of the server that the program changes through the same login.
type mysqlReader struct {
	*sqlReader
	homeless   bool // the login names no database
	searched   int  // the number of qualified names at the latest search
	neighbours []string
}

var qualifiedName = lazy.Regexp("(`[^`]+`|\\d*[\\pL_$][\\pL\\w$]*)\\s*\\.\\s*(`[^`]+`|[\\pL\\w$]+)")

func (c *changes) noteQualified(code string) {
	for _, m := range qualifiedName().FindAllStringSubmatch(strings.ToLower(code), -1) {
		c.qualified[strings.ReplaceAll(m[1]+"."+m[2], "`", "")] = true
	}
}

func (s *mysqlReader) read(ctx context.Context, c *changes, thorough bool) (result, error) {
	if thorough || len(c.qualified) > s.searched {
		if err := s.search(ctx, c); err != nil {
			return result{}, fmt.Errorf("list the server's other databases: %w", err)
		}
	}
	if s.homeless && s.neighbours == nil {
		return result{}, errors.New("the program's connection names no database")
	}
	r, err := s.sqlReader.read(ctx, c, thorough)
	r.neighbours = s.neighbours
	return r, err
}

// search finds the databases that statements have named. TLS, a procedure, a trigger or a view may hide such a name,
// and then every database counts that has changed since the program's first change.
func (s *mysqlReader) search(ctx context.Context, c *changes) (err error) {
	s.tx, err = s.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer s.tx.Rollback() //nolint:errcheck // nothing was written
	// Only MySQL 8 and later cache the times, and only they run this comment.
	if _, err := s.tx.ExecContext(ctx, "SET lock_wait_timeout = 1 /*!80003 , information_schema_stats_expiry = 0 */"); err != nil {
		return err
	}
	indirect, err := s.records(ctx, `SELECT 1 FROM information_schema.triggers WHERE event_object_schema = DATABASE()
		UNION SELECT 1 FROM information_schema.views WHERE table_schema = DATABASE()`)
	if err != nil {
		return err
	}
	changed := "0"
	if c.opaque || indirect != nil {
		changed = fmt.Sprintf("update_time >= NOW() - INTERVAL %d SECOND", time.Since(c.began)/time.Second+1)
	}
	tables, err := s.records(ctx, `SELECT table_schema, table_name, `+changed+` FROM information_schema.tables
		WHERE table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys') AND NOT table_schema <=> DATABASE()`)
	if err != nil {
		return err
	}
	for _, t := range tables {
		if t[2] == "1" || c.qualified[strings.ToLower(t[0]+"."+t[1])] {
			s.neighbours = append(s.neighbours, t[0])
		}
	}
	s.neighbours, s.searched = distinct(s.neighbours), len(c.qualified)
	return nil
}
