package operation

import (
	"cmp"
	"regexp"
	"strings"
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

	redisReads = lazy(`^(M?GET|EXISTS|P?TTL|WATCH|HM?GET|HGETALL|HEXISTS|SISMEMBER|SMEMBERS|SCARD|ZSCORE|LLEN|LRANGE)$`)
	mongoReads = lazy(`^(find|getMore|count|distinct)$`)
	// sessionCommand matches the upkeep of Redis and of MongoDB.
	sessionCommand = lazy(`^(PING|CLIENT|QUIT|hello|is[mM]aster|ping|sasl\w+|endSessions)$`)
)

// transaction follows the transactions of a connection.
type transaction struct {
	open bool
	// The names of the last change, and of the last change that names its table.
	changed, named string
}

// classify completes an operation with its effect and its name.
func (t *transaction) classify(o *Operation) {
	switch {
	case o.Effect == Upkeep:
	case o.Protocol == PostgreSQL, o.Protocol == MySQL:
		t.statement(o)
	case o.Protocol == MongoDB:
		t.command(o)
	case o.Protocol == Redis && sessionCommand().MatchString(o.Text):
		o.Effect = Upkeep
	case o.Protocol == Redis && redisReads().MatchString(o.Text):
		o.Effect = Read
	case o.Protocol == Unknown: // may have been a commit
		t.open, t.changed = false, "a request"
	}
}

func (t *transaction) statement(o *Operation) {
	code := strings.TrimRight(o.Code(), "; \t\r\n")
	o.Name, o.Effect = cmp.Or(brief(o.Text), "a prepared statement"), Read
	switch {
	case o.Text != "" && strings.TrimSpace(code) == "":
		o.Name, o.Effect = "", Upkeep
	case sqlBegins().MatchString(code):
		t.begin()
	case sqlCommits().MatchString(code) && t.changed != "":
		o.Name, o.Effect, *t = "COMMIT of "+cmp.Or(t.named, t.changed), Commit, transaction{}
	case sqlCommits().MatchString(code), sqlRollsBack().MatchString(code):
		*t = transaction{}
	case sqlUpkeep().MatchString(code) && !o.Calls():
		o.Effect = Upkeep
	case sqlQueries().MatchString(code) && !sqlMayWrite().MatchString(code) && !o.Calls():
	default:
		t.change(o, o.Text == "" || sqlEnds().MatchString(code))
	}
}

// begin forgets the changes before the transaction. A second BEGIN is only worth a warning to PostgreSQL.
func (t *transaction) begin() {
	if !t.open {
		*t = transaction{open: true}
	}
}

func (t *transaction) change(o *Operation, mayEnd bool) {
	t.open = t.open && !mayEnd
	if o.Effect, o.InTransaction, t.changed = Change, t.open, o.Name; namesTable().MatchString(o.Name) {
		t.named = o.Name
	}
}

func (t *transaction) command(o *Operation) {
	switch o.Name = strings.TrimSpace(o.Text + " " + o.Args[0]); {
	case sessionCommand().MatchString(o.Text):
		o.Effect = Upkeep
	case mongoReads().MatchString(o.Text):
		o.Effect = Read
	case o.Text != "commitTransaction":
		t.changed = o.Name
	case t.changed != "":
		o.Name, o.Effect, t.changed = o.Text+" of "+t.changed, Commit, ""
	}
}
