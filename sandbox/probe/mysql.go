package probe

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

const mysqlNoSuchTable = 1146 // ER_NO_SUCH_TABLE

var (
	mysqlQuery = lazy.Regexp(`(?is)^(\s|\(|/\*[^!M].*?\*/|(--\s|#)[^\n]*\n)*(SELECT|WITH|TABLE|VALUES|SHOW)\b`)
	mysqlDump  = lazy.Regexp(`(?i)\bINTO\s+(OUT|DUMP)FILE\b`)
)

// readMySQL runs only queries, because a statement such as DROP TABLE ends a read-only transaction
// and then succeeds.
func readMySQL(ctx context.Context, p scenario.Probe) ([]string, error) {
	if !mysqlQuery().MatchString(p.Query) || mysqlDump().MatchString(p.Query) {
		return nil, errors.New("a probe is read-only: expected SELECT")
	}
	return database(connect.MySQL).read(ctx, p)
}
