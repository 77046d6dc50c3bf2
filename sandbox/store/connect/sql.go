package connect

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"strconv"
	"strings"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	_ "modernc.org/sqlite" // for database/sql

	"github.com/mqlab/mqlab/scenario"
)

// foreignParameters are options of Prisma and JDBC, which the server would refuse as unknown settings.
var foreignParameters = []string{
	"schema", "connection_limit", "pool_timeout", "socket_timeout", "pgbouncer", "statement_cache_size",
	"sslaccept", "sslidentity", "max_connection_lifetime", "max_idle_connection_lifetime", "currentSchema",
}

// Postgres opens a PostgreSQL database.
func Postgres(ctx context.Context, p scenario.Probe, _ bool) (*sql.DB, error) {
	c, err := pgx.ParseConfig(p.Target)
	if err != nil {
		return nil, err
	}
	c.ConnectTimeout = cmp.Or(c.ConnectTimeout, connectTimeout)
	if p.Password != NoPassword {
		c.Password = cmp.Or(p.Password, c.Password)
	} else if c.Password == os.Getenv("PGPASSWORD") { // a password from .pgpass does belong to this server
		c.Password = ""
	}
	// PgBouncer refuses search_path at the start, so the default schema is not sent.
	if schema := cmp.Or(c.RuntimeParams["schema"], c.RuntimeParams["currentSchema"]); schema != "" && schema != "public" {
		c.RuntimeParams["search_path"] = pgx.Identifier{schema}.Sanitize()
	}
	for _, name := range foreignParameters {
		delete(c.RuntimeParams, name)
	}
	// A pooler such as PgBouncer may not keep prepared statements.
	c.DefaultQueryExecMode = pgx.QueryExecModeDescribeExec
	RouteOf(ctx).leadPostgres(c)
	return stdlib.OpenDB(*c), nil
}

// SQLite always opens the file for writing. A killed program may leave a journal, from
// which SQLite must recover.
func SQLite(_ context.Context, p scenario.Probe, readOnly bool) (*sql.DB, error) {
	at, pragmas := p.Target, "?_pragma=busy_timeout(5000)"
	if readOnly {
		if _, err := os.Stat(at); errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("%w: there is no file %s", ErrNothingYet, at)
		}
		pragmas += "&_pragma=query_only(1)"
	}
	return sql.Open("sqlite", "file:"+strings.NewReplacer("%", "%25", "#", "%23", "?", "%3F").Replace(at)+pragmas)
}

// MySQLAddress returns the server in a URL.
func MySQLAddress(u *url.URL) (network, address string) {
	if options := u.Query(); options.Has("socket") {
		return "unix", options.Get("socket")
	}
	return "tcp", net.JoinHostPort(cmp.Or(u.Hostname(), "localhost"), cmp.Or(u.Port(), "3306"))
}

// MySQL takes the options for a socket and for TLS from the URL. Other options belong to the
// program's own client.
func MySQL(ctx context.Context, p scenario.Probe, readOnly bool) (*sql.DB, error) {
	u, err := url.Parse(p.Target)
	if err != nil {
		return nil, err
	}
	c, options := mysql.NewConfig(), u.Query()
	c.Net, c.Addr = RouteOf(ctx).lead(MySQLAddress(u))
	inURL, _ := u.User.Password()
	c.User, c.Passwd = cmp.Or(u.User.Username(), options.Get("user"), "root"), cmp.Or(inURL, passwordOf(p))
	c.DBName = strings.TrimPrefix(u.Path, "/")
	modes := map[string]string{
		"DISABLED": "false", "REQUIRED": "skip-verify", "VERIFY_CA": "true", "VERIFY_IDENTITY": "true",
	}
	mode := strings.ToUpper(cmp.Or(options.Get("ssl-mode"), options.Get("sslMode")))
	c.TLSConfig = cmp.Or(options.Get("tls"), modes[mode], "preferred")
	if _, address := MySQLAddress(u); RouteOf(ctx).skipsTLS(address) {
		c.TLSConfig = "false"
	}
	c.Timeout, c.MultiStatements, c.Logger = connectTimeout, !readOnly, &mysql.NopLogger{}
	connector, err := mysql.NewConnector(c)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(connector), nil
}

// Text returns a column's value in a form that shows a message's number.
func Text(value any) string {
	switch v := value.(type) {
	case []byte: // also JSON and XML
		return string(v)
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return fmt.Sprint(value)
}
