package probe

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"net"
	"net/url"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/mqlab/mqlab/labs"
)

const mysqlNoSuchTable = 1146 // ER_NO_SUCH_TABLE

var (
	mysqlQuery = lazy(`(?is)^(\s|\(|/\*[^!M].*?\*/|(--\s|#)[^\n]*\n)*(SELECT|WITH|TABLE|VALUES|SHOW)\b`)
	mysqlDump  = lazy(`(?i)\bINTO\s+(OUT|DUMP)FILE\b`)
)

// readMySQL runs only queries, because a statement such as DROP TABLE ends a read-only transaction
// and then succeeds.
func readMySQL(ctx context.Context, p labs.Probe) ([]string, error) {
	if !mysqlQuery().MatchString(p.Query) || mysqlDump().MatchString(p.Query) {
		return nil, errors.New("a probe is read-only: expected SELECT")
	}
	return database(openMySQL).read(ctx, p)
}

func mysqlAddress(u *url.URL) (network, address string) {
	if options := u.Query(); options.Has("socket") {
		return "unix", options.Get("socket")
	}
	return "tcp", net.JoinHostPort(cmp.Or(u.Hostname(), "localhost"), cmp.Or(u.Port(), "3306"))
}

// openMySQL takes the options for a socket and for TLS from the URL. Other options belong to the
// program's own client.
func openMySQL(ctx context.Context, p labs.Probe, readOnly bool) (*sql.DB, error) {
	u, err := url.Parse(p.Target)
	if err != nil {
		return nil, err
	}
	c, options := mysql.NewConfig(), u.Query()
	c.Net, c.Addr = passageOf(ctx).lead(mysqlAddress(u))
	inURL, _ := u.User.Password()
	c.User, c.Passwd = cmp.Or(u.User.Username(), options.Get("user"), "root"), cmp.Or(inURL, passwordOf(p))
	c.DBName = strings.TrimPrefix(u.Path, "/")
	modes := map[string]string{
		"DISABLED": "false", "REQUIRED": "skip-verify", "VERIFY_CA": "true", "VERIFY_IDENTITY": "true",
	}
	mode := strings.ToUpper(cmp.Or(options.Get("ssl-mode"), options.Get("sslMode")))
	c.TLSConfig = cmp.Or(options.Get("tls"), modes[mode], "preferred")
	c.Timeout, c.MultiStatements, c.Logger = connectTimeout, !readOnly, &mysql.NopLogger{}
	connector, err := mysql.NewConnector(c)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(connector), nil
}
