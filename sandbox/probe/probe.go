// Package probe reads the work of a user's program, finds the messages in that work, and seeds
// the program's data.
package probe

import (
	"context"
	"fmt"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

const timeout = connect.Timeout

// ErrNothingYet means that the program has not created the probed file or table yet.
var ErrNothingYet = connect.ErrNothingYet

// access is the code behind a kind of probe. seed is nil if the kind cannot write.
type access struct {
	read func(context.Context, scenario.Probe) ([]string, error)
	seed func(context.Context, scenario.Probe) error
}

// accessTo returns the code for a kind. The kinds sent, mock and state have none, because only
// the caller sees what the program does.
func accessTo(kind scenario.ProbeKind) access {
	return map[scenario.ProbeKind]access{
		scenario.ProbeHTTP:     {read: fetch},
		scenario.ProbeCommand:  {read: readCommand, seed: seedCommand},
		scenario.ProbePostgres: {read: database(connect.Postgres).read, seed: database(connect.Postgres).seed},
		scenario.ProbeMySQL:    {read: readMySQL, seed: database(connect.MySQL).seed},
		scenario.ProbeRedis:    {read: readRedis, seed: seedRedis},
		scenario.ProbeMongo:    {read: readMongo, seed: seedMongo},
		scenario.ProbeFile:     {read: readLines},
		scenario.ProbeDir:      {read: readNames},
		scenario.ProbeSQLite:   {read: readSQLite, seed: seedSQLite},
	}[kind]
}

// Read runs a probe and returns a row for each time that the program has processed a message.
func Read(ctx context.Context, p scenario.Probe) ([]string, error) {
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
	p, err := scenario.ParseProbe(text)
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
