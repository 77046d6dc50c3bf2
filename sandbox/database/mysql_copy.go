package database

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/sandbox/store/connect"
)

// describe reads the original's greeting, because a client logs in only after it has had one.
func (m *mysql) describe(ctx context.Context, _ Account) (Version, error) {
	at, found := m.originalServer(ctx)
	if !found {
		return Version{}, nil
	}
	conn, err := (&net.Dialer{Timeout: connect.Timeout}).DialContext(ctx, networkOf(at.Server()), at.Server())
	if err != nil {
		return Version{}, err
	}
	defer conn.Close()                                        //nolint:errcheck // nothing was written
	_ = conn.SetReadDeadline(time.Now().Add(connect.Timeout)) // the read notices a closed connection
	g, err := readGreeting(conn)
	if err != nil {
		return Version{}, fmt.Errorf("read the greeting of %s: %w", at.Server(), err)
	}
	return g.version, nil
}

func (*mysql) measure(ctx context.Context, from source) (int64, error) {
	from.URL = sourceAt(from.URL, "").URL
	rows, err := query(ctx, from.probe(), `SELECT (SELECT coalesce(sum(data_length + index_length), 0) FROM information_schema.tables WHERE table_schema = ?)
		FROM information_schema.schemata WHERE schema_name = ? AND schema_name NOT IN `+mysqlOwn, from.database, from.database)
	switch {
	case err != nil, from.database == "":
		return 0, err
	case rows == nil:
		return 0, errAbsent
	}
	return strconv.ParseInt(rows[0][0], 10, 64)
}

// learn takes the names of the original's databases, and with the first copy its settings.
func (m *mysql) learn(ctx context.Context, from source) error {
	isFirst := m.others == nil
	names, err := query(ctx, from.probe(), "SELECT schema_name FROM information_schema.schemata WHERE schema_name NOT IN "+mysqlOwn)
	m.others = slices.Concat(m.others, slices.Concat(names...))
	if err != nil || !isFirst {
		return err
	}
	return m.inherit(ctx, from)
}

func (m *mysql) noteUncopied() {
	names := slices.DeleteFunc(slices.Clone(m.others), func(name string) bool { return slices.Contains(m.filled, name) })
	m.uncopied.Store(&names)
}

// mysqlName matches a database before a dot, or after a word such as USE.
var mysqlName = lazy.Regexp("(?i)(`[^`]+`|[\\pL\\w$]+)\\s*\\.|\\b(?:USE|DATABASE|SCHEMA|EXISTS|TABLES\\s+FROM)\\s*(?:IF\\s+(?:NOT\\s+)?EXISTS\\s*)?(`[^`]+`|\\b[\\pL\\w$]+)")

// namedIn returns those of some databases that a statement may use.
func namedIn(statement []byte, databases []string) (named []string) {
	if !slices.ContainsFunc(databases, func(name string) bool { return bytes.Contains(statement, []byte(name)) }) {
		return nil
	}
	for _, m := range mysqlName().FindAllSubmatch(statement, -1) {
		if name := strings.Trim(string(m[1])+string(m[2]), "`"); slices.Contains(databases, name) {
			named = append(named, name)
		}
	}
	return named
}

func (m *mysql) copy(ctx context.Context, from source) error {
	if err := m.learn(ctx, from); err != nil {
		return err
	}
	file, err := m.dump(ctx, from, m.dumpCommand(ctx, from))
	defer os.Remove(file) //nolint:errcheck // the folder is removed at the end
	if err == nil {
		err = m.provideFor(ctx, from, file)
	}
	if err != nil {
		return err
	}
	return m.load(ctx, file, m.installation.tool("mariadb", "mysql"), "--no-defaults", "--protocol=socket", "--socket="+m.socket(),
		"--user="+admin, "--binary-mode", "--max-allowed-packet=1G")
}

func (m *mysql) dumpCommand(ctx context.Context, from source) []string {
	command := []string{m.installation.tool("mariadb-dump", "mysqldump"), "--no-defaults", "--single-transaction", "--no-tablespaces",
		"--hex-blob", "--max-allowed-packet=1G", "--user=" + cmp.Or(from.Account().User, "root")}
	if host, port, err := net.SplitHostPort(from.Server()); err == nil {
		command = append(command, "--protocol=tcp", "--host="+host, "--port="+port)
	} else {
		command = append(command, "--protocol=socket", "--socket="+from.Server())
	}
	if !m.installation.MariaDB {
		command = append(command, "--set-gtid-purged=OFF", "--loose-column-statistics=0", "--loose-get-server-public-key")
	}
	for _, kind := range []string{"routine", "event"} { // these options need privileges, even if there is nothing to dump
		if some, _ := query(ctx, from.probe(), "SELECT 1 FROM information_schema."+kind+"s WHERE "+kind+"_schema = DATABASE()"); some != nil {
			command = append(command, "--"+kind+"s")
		}
	}
	return append(command, "--databases", "--", from.database)
}

// definer matches a user, a role, or the empty name that a server without grant tables has stored.
var definer = lazy.Regexp("DEFINER=(`[^`]*`)+(@(`[^`]*`)+)?")

// prepareDump blanks the definers of a dump's views, triggers and routines, which then belong to mqlab's own user. It
// returns those of some databases that they use.
func prepareDump(file string, databases []string) (needed []string, err error) {
	f, err := os.OpenFile(file, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, f.Close()) }()
	lines, inRows := bufio.NewReader(f), false
	for offset := 0; ; {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) { // a dump ends with a comment
			return needed, nil
		} else if err != nil {
			return nil, err
		}
		began := offset
		offset += len(line)
		if inRows = bytes.HasPrefix(line, []byte("LOCK TABLES ")) || inRows && string(line) != "UNLOCK TABLES;\n"; inRows {
			continue
		}
		if at := definer().FindIndex(line); at != nil {
			if _, err := f.WriteAt(bytes.Repeat([]byte(" "), at[1]-at[0]), int64(began+at[0])); err != nil {
				return nil, err
			}
		}
		needed = append(needed, namedIn(line, databases)...)
	}
}

// provideFor prepares a dump, and copies the other databases that it needs.
func (m *mysql) provideFor(ctx context.Context, from source, file string) error {
	needed, err := prepareDump(file, m.others)
	for _, name := range needed {
		if err == nil && !slices.Contains(m.filled, name) {
			other := source{URL: sourceAt(from.URL, name).URL, password: from.password, database: name}
			if other, err = m.weigh(ctx, other); err == nil {
				err = m.copyOnce(ctx, other)
			}
		}
	}
	return err
}
