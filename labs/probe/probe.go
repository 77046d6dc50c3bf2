// Package probe reads the work of a user's program, finds the messages in that work, and seeds
// the program's data.
package probe

import (
	"context"
	"fmt"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/store/connect"
)

const timeout = connect.Timeout

// ErrNothingYet means that the program has not created the probed file or table yet.
var ErrNothingYet = connect.ErrNothingYet

// access is the code behind a kind of probe. seed is nil if the kind cannot write.
type access struct {
	read func(context.Context, labs.Probe) ([]string, error)
	seed func(context.Context, labs.Probe) error
}

// accessTo returns the code for a kind. The kinds sent, mock and state have none, because only
// the caller sees what the program does.
func accessTo(kind labs.ProbeKind) access {
	return map[labs.ProbeKind]access{
		labs.ProbeHTTP:     {read: fetch},
		labs.ProbeCommand:  {read: readCommand, seed: seedCommand},
		labs.ProbePostgres: {read: database(connect.Postgres).read, seed: database(connect.Postgres).seed},
		labs.ProbeMySQL:    {read: readMySQL, seed: database(connect.MySQL).seed},
		labs.ProbeRedis:    {read: readRedis, seed: seedRedis},
		labs.ProbeMongo:    {read: readMongo, seed: seedMongo},
		labs.ProbeFile:     {read: readLines},
		labs.ProbeDir:      {read: readNames},
		labs.ProbeSQLite:   {read: readSQLite, seed: seedSQLite},
	}[kind]
}

// Read runs a probe and returns a row for each time that the program has processed a message.
func Read(ctx context.Context, p labs.Probe) ([]string, error) {
	read := accessTo(p.Kind).read
	if read == nil {
		return nil, fmt.Errorf("probe %q: only the proxy sees the rows of this probe", p.Text)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	rows, err := read(ctx, connect.LoginOf(ctx).Complete(p))
	if err != nil {
		return nil, fmt.Errorf("probe %q: %w", p.Text, withHint(p, err))
	}
	return rows, nil
}

// Write runs a seed: a database and a statement as in a probe, or "exec: COMMAND".
// An empty seed does nothing.
func Write(ctx context.Context, text string) error {
	if text == "" {
		return nil
	}
	p, err := labs.ParseProbe(text)
	seed := accessTo(p.Kind).seed
	if err != nil || seed == nil {
		return fmt.Errorf("seed %q: expected FILE: SQL, postgres://USER@HOST/DATABASE: SQL, or exec: COMMAND; "+
			"mysql://, redis:// and mongodb:// work too", text)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := seed(ctx, connect.LoginOf(ctx).Complete(p)); err != nil {
		return fmt.Errorf("seed %q: %w", text, withHint(p, err))
	}
	return nil
}
