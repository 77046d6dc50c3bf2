package operation

import (
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

// Effect says what an operation does to the server's data.
type Effect int

// The effects. An operation in doubt is a Change.
const (
	Change Effect = iota
	Commit        // of a transaction that has changed something
	Read          // also the beginning of a transaction, and an end that stores nothing
	Upkeep        // a login, a ping, a setting, or the preparation of a statement
)

// Writes reports whether the operation may change data.
func (o Operation) Writes() bool { return o.Effect == Change || o.Effect == Commit }

// RunsScript reports whether the operation runs a script or a function in Redis.
func (o Operation) RunsScript() bool {
	return o.Protocol == Redis && (strings.HasPrefix(o.Text, "EVAL") || o.Text == "FCALL")
}

// Login begins the name of a login to an SQL database.
const Login = "the login to "

func upkeep(p Protocol, name string) []Operation {
	return []Operation{{Protocol: p, Effect: Upkeep, Name: name}}
}

var (
	sqlBegins    = lazy.Regexp(`(?i)^\s*(BEGIN|START\s+TRANSACTION)\b`)
	sqlCommits   = lazy.Regexp(`(?i)^\s*(COMMIT|END)(\s+(WORK|TRANSACTION))?\s*$`)
	sqlRollsBack = lazy.Regexp(`(?i)^\s*(ROLLBACK|ABORT)(\s+(WORK|TRANSACTION))?\s*$`)
	sqlUndoes    = lazy.Regexp(`(?i)^\s*ROLLBACK\b`) // also back to a savepoint
	// sqlEnds matches the other statements after which a transaction may be over.
	sqlEnds     = lazy.Regexp(`(?i)^\s*(COMMIT|END|PREPARE\s+TRANSACTION)\b`)
	sqlUpkeep   = lazy.Regexp(`(?i)^\s*((SET|RESET|USE|SAVEPOINT|RELEASE|ROLLBACK|DEALLOCATE|CLOSE|DISCARD|(UN)?LISTEN)\b|SELECT\s+1\s*$)`)
	sqlQueries  = lazy.Regexp(`(?i)^[\s(]*(SELECT|SHOW|WITH|VALUES|TABLE)\b`)
	sqlMayWrite = lazy.Regexp(`(?i)\b(INTO|DELETE|SET)\b`)
	// mysqlKeepsOpen matches the changes that cause no implicit commit.
	mysqlKeepsOpen   = lazy.Regexp(`(?i)^[\s(]*(INSERT|REPLACE|UPDATE|DELETE|SELECT|WITH|DO)\b`)
	mysqlAutocommits = lazy.Regexp(`(?i)^\s*SET\b.*\bautocommit\s*=\s*(1|ON|TRUE)\b`)

	redisReads = lazy.Regexp(`^(M?GET|EXISTS|P?TTL|WATCH|HM?GET|HGETALL|HEXISTS|SISMEMBER|SMEMBERS|SCARD|ZSCORE|LLEN|LRANGE)$`)
	mongoReads = lazy.Regexp(`^(find|getMore|count|distinct)$`)
	// sessionCommand matches the upkeep of Redis and of MongoDB.
	sessionCommand = lazy.Regexp(`^(PING|CLIENT|QUIT|hello|is[mM]aster|ping|sasl\w+|endSessions)$`)
)
