package operation

import (
	"regexp"
	"sync"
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

// Login begins the name of a login to an SQL database.
const Login = "the login to "

func upkeep(p Protocol, name string) []Operation {
	return []Operation{{Protocol: p, Effect: Upkeep, Name: name}}
}

// lazy compiles a pattern on its first use, which keeps the start of mqlab's many processes short.
func lazy(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}

var (
	sqlBegins    = lazy(`(?i)^\s*(BEGIN|START\s+TRANSACTION)\b`)
	sqlCommits   = lazy(`(?i)^\s*(COMMIT|END)(\s+(WORK|TRANSACTION))?\s*$`)
	sqlRollsBack = lazy(`(?i)^\s*(ROLLBACK|ABORT)(\s+(WORK|TRANSACTION))?\s*$`)
	// sqlEnds matches the other statements after which a transaction may be over.
	sqlEnds     = lazy(`(?i)^\s*(COMMIT|END|PREPARE\s+TRANSACTION)\b`)
	sqlUpkeep   = lazy(`(?i)^\s*((SET|RESET|USE|SAVEPOINT|RELEASE|ROLLBACK|DEALLOCATE|DISCARD|(UN)?LISTEN)\b|SELECT\s+1\s*$)`)
	sqlQueries  = lazy(`(?i)^[\s(]*(SELECT|SHOW|WITH|VALUES|TABLE)\b`)
	sqlMayWrite = lazy(`(?i)\b(INTO|DELETE|SET)\b`)
	// mysqlKeepsOpen matches the changes that cause no implicit commit.
	mysqlKeepsOpen   = lazy(`(?i)^[\s(]*(INSERT|REPLACE|UPDATE|DELETE|SELECT|WITH|DO)\b`)
	mysqlAutocommits = lazy(`(?i)^\s*SET\b.*\bautocommit\s*=\s*(1|ON|TRUE)\b`)

	redisReads = lazy(`^(M?GET|EXISTS|P?TTL|WATCH|HM?GET|HGETALL|HEXISTS|SISMEMBER|SMEMBERS|SCARD|ZSCORE|LLEN|LRANGE)$`)
	mongoReads = lazy(`^(find|getMore|count|distinct)$`)
	// sessionCommand matches the upkeep of Redis and of MongoDB.
	sessionCommand = lazy(`^(PING|CLIENT|QUIT|hello|is[mM]aster|ping|sasl\w+|endSessions)$`)
)
