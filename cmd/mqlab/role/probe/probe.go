// Package probe reads the results of an external program and seeds the program's data.
package probe

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/stdlib"
	_ "modernc.org/sqlite" // for database/sql

	"github.com/mqlab/mqlab/labs"
)

const (
	// timeout limits each probe or seed operation.
	timeout = 10 * time.Second
	// maxAnswer is the maximum number of bytes read from an HTTP response.
	maxAnswer = 64 << 20
)

// ErrNothingYet means that the program has not created the probed file or table yet.
var ErrNothingYet = errors.New("the probe finds nothing to read")

// Read runs the probe how and returns an entry for each time the program processed a message.
// folder holds the logs of the run.
func Read(ctx context.Context, how, folder string) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var rows []string
	var err error
	command, isCommand := strings.CutPrefix(how, "exec:")
	at, query, isQuery := strings.Cut(how, ": ")
	switch {
	case strings.HasPrefix(how, "http://"), strings.HasPrefix(how, "https://"):
		rows, err = fetch(ctx, how)
	case isCommand:
		var out string
		out, err = shell(ctx, command)
		rows = strings.Split(out, "\n")
	case how == "sent":
		rows, err = published(folder)
	case isQuery:
		rows, err = selectRows(ctx, at, query)
	default:
		err = errors.New("expected " + labs.ProbeForms)
	}
	if err != nil {
		return nil, fmt.Errorf("probe %q: %w", how, err)
	}
	return rows, nil
}

// published returns the keys of the messages that the run's programs published, according to the logs.
func published(folder string) ([]string, error) {
	logs, err := fs.Glob(os.DirFS(folder), "*"+labs.OutSuffix)
	if err != nil {
		return nil, err
	}
	var keys []string
	for _, name := range logs {
		b, err := os.ReadFile(filepath.Join(folder, name))
		if err != nil {
			return nil, err
		}
		for text := range strings.Lines(string(b)) {
			l, ours, err := labs.ParseLine(strings.TrimSuffix(text, "\n"))
			structured := err == nil && ours
			if structured && l.Get("status") == "published" {
				keys = append(keys, l.Get("aggregateId"))
			}
		}
	}
	return keys, nil
}

// shell runs a command line and returns its output. An error includes the last line of standard error.
func shell(ctx context.Context, command string) (string, error) {
	var out, errs bytes.Buffer
	c := exec.CommandContext(ctx, "sh", "-c", command)
	c.Stdout, c.Stderr, c.WaitDelay = &out, &errs, time.Second // a child of the shell can keep the pipes open
	err := c.Run()
	if said := strings.TrimSpace(errs.String()); err != nil && said != "" {
		err = fmt.Errorf("%w: %s", err, said[strings.LastIndexByte(said, '\n')+1:])
	}
	return out.String(), err
}

// Write runs a seed of the form "FILE: SQL" or "exec: COMMAND". An empty seed does nothing.
func Write(ctx context.Context, what string) error {
	if what == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	at, statement, isStatement := strings.Cut(what, ": ")
	var err error
	if command, ok := strings.CutPrefix(what, "exec:"); ok {
		_, err = shell(ctx, command)
	} else if isStatement {
		var db *sql.DB
		if db, err = open(at, false); err == nil {
			_, err = db.ExecContext(ctx, statement)
			err = errors.Join(err, db.Close())
		}
	} else {
		err = errors.New("expected FILE: SQL, postgres://USER@HOST/DATABASE: SQL, or exec: COMMAND")
	}
	if err != nil {
		return fmt.Errorf("seed %q: %w", what, err)
	}
	return nil
}

// open opens a SQLite file or a PostgreSQL URL. With readOnly, queries cannot change a SQLite
// file, but the file is still opened for writing (see selectRows).
func open(at string, readOnly bool) (*sql.DB, error) {
	if strings.HasPrefix(at, "postgres://") || strings.HasPrefix(at, "postgresql://") {
		c, err := pgx.ParseConfig(at)
		if err != nil {
			return nil, err
		}
		c.DefaultQueryExecMode = pgx.QueryExecModeDescribeExec // a pooler such as PgBouncer may not keep prepared statements
		return stdlib.OpenDB(*c), nil
	}
	pragmas := "?_pragma=busy_timeout(5000)"
	if readOnly {
		pragmas += "&_pragma=query_only(1)"
	}
	return sql.Open("sqlite", "file:"+strings.NewReplacer("%", "%25", "#", "%23", "?", "%3F").Replace(at)+pragmas)
}

// missing reports whether err means that a table does not exist.
func missing(err error) bool {
	var pg *pgconn.PgError
	const undefinedTable = "42P01" // PostgreSQL's documentation, appendix A
	return strings.Contains(err.Error(), "no such table") || errors.As(err, &pg) && pg.Code == undefinedTable
}

func fetch(ctx context.Context, url string) ([]string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close() //nolint:errcheck // read-only
	b, err := io.ReadAll(io.LimitReader(res.Body, maxAnswer))
	if err == nil && res.StatusCode != http.StatusOK {
		err = errors.New(res.Status)
	}
	return texts(string(b)), err
}

// texts splits a response, JSON or not, into words and numbers.
func texts(s string) []string {
	return regexp.MustCompile(`[\p{L}\p{N}_.:-]+`).FindAllString(s, -1)
}

// selectRows queries a database. A killed program may leave a SQLite journal, so the file is
// opened for writing to let SQLite recover.
func selectRows(ctx context.Context, at, query string) (rows []string, err error) {
	if _, err := os.Stat(at); errors.Is(err, fs.ErrNotExist) && !strings.Contains(at, "://") {
		return nil, fmt.Errorf("%w: there is no file %s", ErrNothingYet, at)
	}
	db, err := open(at, true)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	tx, err := db.BeginTx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return nil, err
	}
	defer tx.Rollback() //nolint:errcheck // read-only
	found, err := tx.QueryContext(ctx, query)
	if err != nil {
		if missing(err) {
			return nil, fmt.Errorf("%w: %w", ErrNothingYet, err)
		}
		return nil, err
	}
	defer found.Close() //nolint:errcheck // Err returns the error
	return scan(found)
}

// scan returns the first column, repeated as often as a column named times says.
func scan(found *sql.Rows) (rows []string, err error) {
	names, err := found.Columns()
	if err != nil {
		return nil, err
	}
	for found.Next() {
		values := make([]any, len(names))
		into := make([]any, len(names))
		for i := range values {
			into[i] = &values[i]
		}
		if err := found.Scan(into...); err != nil {
			return nil, err
		}
		times := 1
		if len(values) > 1 && names[1] == "times" {
			if times, err = howOften(textOf(values[1])); err != nil {
				return nil, err
			}
		}
		rows = append(rows, slices.Repeat([]string{textOf(values[0])}, times)...)
	}
	return rows, found.Err()
}

// textOf returns a column's value in a form that shows a message's number.
func textOf(value any) string {
	switch v := value.(type) {
	case []byte: // also JSON and XML
		return string(v)
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return fmt.Sprint(value)
}

// howOften parses the times column, which serves programs that keep totals instead of rows.
func howOften(text string) (int, error) {
	const most = 1000
	n, err := strconv.ParseFloat(text, 64)
	isCount := n == float64(int(n)) && n >= 0 && n <= most
	if err != nil || !isCount {
		return 0, fmt.Errorf("%q is not a valid value for times: divide the total by the amount that each message adds", text)
	}
	return int(n), nil
}

// Has reports whether text contains number, other than as part of a longer number. Only the
// number is matched, because the program may store the message under another name.
func Has[T string | []byte](text T, number string) bool {
	digit := func(i int) bool { return i >= 0 && i < len(text) && text[i] >= '0' && text[i] <= '9' }
	for from := 0; number != ""; {
		i := strings.Index(string(text[from:]), number)
		if i < 0 {
			return false
		}
		if !digit(from+i-1) && !digit(from+i+len(number)) {
			return true
		}
		from += i + 1
	}
	return false
}
