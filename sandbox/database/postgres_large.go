package database

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/sandbox/store"
)

// A row of PostgreSQL cannot come, change or go without a change to its page. After a checkpoint, the pages in which a
// table's files differ from those of the snapshot therefore have all changed rows.

// postgresHeaps lists the name of each table, and the files of its partitions. An unlogged partition has the file "-",
// because a checkpoint leaves it out. The query waits for no lock of the program.
const postgresHeaps = `
	SELECT CASE WHEN nspname = current_schema() THEN '' ELSE nspname || '.' END || root.relname,
		string_agg(CASE c.relpersistence WHEN 'p' THEN pg_relation_filepath(c.oid) ELSE '-' END, ' ' ORDER BY c.oid)
	FROM pg_class c JOIN pg_class root ON root.oid = coalesce(pg_partition_root(c.oid), c.oid) JOIN pg_namespace n ON n.oid = root.relnamespace
	WHERE c.relkind IN ('r', 'm') AND nspname !~ '^(pg_|information_schema$)' GROUP BY 1`

// The sizes of every usual build.
const (
	pageSize       = 8192
	rowsInPage     = 291
	pagesInSegment = 1 << 30 / pageSize
)

func (p postgres) follow(ctx context.Context) (map[table]followed, error) {
	databases, err := query(ctx, p.probe(""), postgresDatabases)
	large := map[table]followed{}
	for _, database := range slices.Concat(databases...) {
		heaps, failure := query(ctx, p.probe(database), postgresHeaps+" HAVING sum(pg_table_size(c.oid)) >= $1", largeTable)
		err = cmp.Or(err, failure)
		for _, r := range heaps {
			at, files := table{database, r[0]}, r[1]
			suspects := func(ctx context.Context, s *Server) (*store.Suspects, error) { return s.changedPages(ctx, at, files) }
			large[at] = followed{block: `split_part(t.ctid::text, ',', 1)`, suspects: suspects}
		}
	}
	return large, err
}

// changedPages returns nil if a table has other files than in the snapshot, as after TRUNCATE.
func (s *Server) changedPages(ctx context.Context, at table, files string) (*store.Suspects, error) {
	const mostPages = 500 // whose rows stay below the number that is kept in memory
	heaps, err := query(ctx, s.probe(at.database), postgresHeaps)
	hasFiles := slices.ContainsFunc(heaps, func(r []string) bool { return r[0] == at.name && r[1] == files })
	if err != nil || !hasFiles || strings.Contains(files, "-") {
		return nil, err
	}
	var pages []int
	for file := range strings.FieldsSeq(files) {
		more, err := differingPages(filepath.Join(s.base.dir, "data", file), filepath.Join(s.data(), file))
		if err != nil {
			return nil, fmt.Errorf("compare the table's pages: %w", err)
		}
		pages = append(pages, more...)
	}
	if len(pages) > mostPages {
		return nil, nil
	}
	suspects, list := &store.Suspects{}, []string(nil)
	for _, page := range pages {
		suspects.Blocks, list = append(suspects.Blocks, fmt.Sprint("(", page)), append(list, strconv.Itoa(page))
	}
	const onPages = `t.ctid = ANY (ARRAY(SELECT format('(%%s,%%s)', page, i)::tid FROM unnest('{%s}'::bigint[]) page, generate_series(1, %d) i))`
	suspects.Where = fmt.Sprintf(onPages, strings.Join(list, ","), rowsInPage)
	return suspects, nil
}

// differingPages compares two copies of a heap, which goes on in the files PATH.1, PATH.2 and so on.
func differingPages(before, after string) (pages []int, _ error) {
	for segment, suffix := 0, ""; ; segment, suffix = segment+1, fmt.Sprint(".", segment+1) {
		more, length, err := differingInSegment(before+suffix, after+suffix)
		for _, page := range more {
			pages = append(pages, segment*pagesInSegment+page)
		}
		if err != nil || length < pagesInSegment {
			return pages, err
		}
	}
}

// differingInSegment also returns the number of pages in the longer file. A missing file has none.
func differingInSegment(before, after string) (pages []int, length int, _ error) {
	const pagesAtOnce = 32
	var files [2]io.Reader
	for i, path := range []string{before, after} {
		f, err := os.Open(path)
		if files[i] = f; errors.Is(err, fs.ErrNotExist) {
			files[i] = strings.NewReader("")
			continue
		} else if err != nil {
			return nil, 0, err
		}
		defer f.Close() //nolint:errcheck // read-only
	}
	a, b := make([]byte, pagesAtOnce*pageSize), make([]byte, pagesAtOnce*pageSize)
	for {
		inA, errA := fill(files[0], a)
		inB, errB := fill(files[1], b)
		if err := cmp.Or(errA, errB); err != nil || inA+inB == 0 {
			return pages, length, err
		}
		for from := 0; from < max(inA, inB); from += pageSize {
			if !bytes.Equal(a[from:from+pageSize], b[from:from+pageSize]) {
				pages = append(pages, length)
			}
			length++
		}
	}
}

// fill reads as much as there is, and sets the rest of the buffer to zeros, which are an empty page.
func fill(from io.Reader, buffer []byte) (int, error) {
	n, err := io.ReadFull(from, buffer)
	clear(buffer[n:])
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return n, nil
	}
	return n, err
}
