package operation

import (
	"cmp"
	"strings"
)

// transaction follows the transactions of a connection.
type transaction struct {
	open    bool
	manual  bool // autocommit is off, so a change opens a transaction
	changes int  // without those that have changed no row
	// The names of the last change, and of the last change that names its table.
	changed, named string
	unanswered     string // the name of the first change to a table since the server's last answer
	staged         bool   // the server has reported changed rows that nothing has committed or undone
	id             string // see Operation.Transaction
}

// classify completes an operation with its effect and its name.
func (t *transaction) classify(o *Operation) {
	switch {
	case o.Effect == Upkeep:
	case o.isSQL():
		code := strings.TrimRight(o.Code(), "; \t\r\n")
		commits := o.Protocol == MySQL && t.endImplicitly(code)
		if t.statement(o, code); commits && !o.Writes() {
			o.Effect = Commit
		}
	case o.Protocol == MongoDB:
		t.command(o)
	case o.Protocol == Redis:
		t.redis(o)
	case o.Protocol == Unknown: // may have been a commit
		t.open, t.changed = false, "a request"
	}
}

// endImplicitly ends a transaction of MySQL at a BEGIN or when autocommit is turned on. It reports whether that
// commits a change.
func (t *transaction) endImplicitly(code string) (commits bool) {
	autocommits := t.manual && mysqlAutocommits().MatchString(code)
	if autocommits || sqlBegins().MatchString(code) {
		commits = t.open && t.changes > 0
		t.open, t.changes, t.manual = false, 0, t.manual && !autocommits
	}
	return commits
}

func (t *transaction) end() { *t = transaction{manual: t.manual} }

func (t *transaction) statement(o *Operation, code string) {
	o.Name, o.Effect = cmp.Or(brief(o.Text), "a prepared statement"), Read
	switch {
	case o.Text != "" && strings.TrimSpace(code) == "":
		o.Name, o.Effect = "", Upkeep
	case sqlBegins().MatchString(code):
		t.begin()
	case sqlCommits().MatchString(code) && t.changed != "":
		o.Name, o.Effect = "COMMIT of "+cmp.Or(t.named, t.changed), Commit
		t.end()
	case sqlCommits().MatchString(code), sqlRollsBack().MatchString(code):
		t.end()
	case sqlUpkeep().MatchString(code) && !o.Calls():
		o.Effect = Upkeep
		if sqlUndoes().MatchString(code) {
			t.unanswered, t.staged = "", false
		}
	case sqlQueries().MatchString(code) && !sqlMayWrite().MatchString(code) && !o.Calls():
	default:
		t.change(o, code)
	}
}

// begin forgets the changes before the transaction. A second BEGIN is only worth a warning to PostgreSQL.
func (t *transaction) begin() {
	if !t.open {
		*t = transaction{open: true, manual: t.manual}
	}
}

func (t *transaction) change(o *Operation, code string) {
	mayEnd := o.Text == "" || sqlEnds().MatchString(code) || o.Protocol == MySQL && !mysqlKeepsOpen().MatchString(code)
	t.open, t.changes = (t.open || t.manual) && !mayEnd, t.changes+1
	if o.Effect, o.InTransaction, t.changed = Change, t.open, o.Name; namesTable().MatchString(o.Name) {
		t.named, t.unanswered = o.Name, cmp.Or(t.unanswered, o.Name)
	}
	if mayEnd {
		t.staged = false
	}
}

// stage takes a finished round, and returns the statement whose changed rows now wait for a commit, or "".
func (t *transaction) stage(r *round) (name string) {
	name, t.unanswered = t.unanswered, ""
	if r.status != nil && !r.status.inTransaction {
		t.staged = false
		return ""
	}
	stands := (r.status != nil || t.open) && r.filled && r.failure == "" && r.commits == 0
	if !stands || name == "" {
		return ""
	}
	t.staged = true
	return name
}

// command classifies a command of MongoDB, which says by itself whether it is part of a transaction.
func (t *transaction) command(o *Operation) {
	t.open, o.InTransaction = o.InTransaction && !strings.HasSuffix(o.Text, "Transaction"), false
	t.id, t.staged = o.Transaction, t.open // the changes may have come on another connection
	switch o.Name = strings.TrimSpace(o.Text + " " + o.Args[0]); {
	case sessionCommand().MatchString(o.Text):
		o.Effect = Upkeep
	case mongoReads().MatchString(o.Text), o.Text == "abortTransaction":
		o.Effect = Read
	case o.Text != "commitTransaction":
		t.changed, t.unanswered, o.InTransaction = o.Name, o.Name, t.open
	case t.changed != "":
		o.Name, o.Effect, t.changed = o.Text+" of "+t.changed, Commit, ""
	}
}

func (t *transaction) redis(o *Operation) {
	switch o.Effect = Read; {
	case sessionCommand().MatchString(o.Text):
		o.Effect = Upkeep
	case redisReads().MatchString(o.Text):
	case o.Text == "MULTI":
		t.begin()
	case o.Text == "EXEC" && (t.changes > 0 || !t.open):
		o.Effect = Commit
		t.end()
	case o.Text == "EXEC", o.Text == "DISCARD":
		t.end()
	default:
		o.Effect, o.InTransaction, t.changes = Change, t.open, t.changes+1
		if t.open && len(o.Args) > 0 {
			t.unanswered = cmp.Or(t.unanswered, o.Text+" "+o.Args[0])
		}
	}
}
