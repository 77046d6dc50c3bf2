package propose

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/store/connect"
	"github.com/mqlab/mqlab/labs/internal/store/login"
)

// store is a database that a probe can read.
type store struct {
	kind      labs.ProbeKind
	address   string   // without a password
	name      string   // for people
	passwords []string // that the program may use
	password  string   // that works
}

// logIn runs a query, and finds the password if the server refuses the first attempt.
func (at *store) logIn(ctx context.Context, query string) (rows []string, err error) {
	for _, at.password = range slices.Concat([]string{connect.NoPassword}, at.passwords) {
		rows, err = read(ctx, at.address+": "+query, at.password)
		if err == nil || !strings.HasSuffix(err.Error(), at.kind.PasswordVariable()) {
			break
		}
	}
	return rows, cmp.Or(errors.Unwrap(err), err)
}

// server searches a server to which the program has sent some leads.
func (s *search) server(ctx context.Context, target string, leads []Lead) {
	var l login.Login
	for _, lead := range leads {
		l = l.With(login.Of(lead.Data))
	}
	var at store
	if ways, _ := login.Variables(s.Env).Find(ctx, target, l, nil); ways != nil { // an ambiguous login gets no proposal
		at = store{kind: ways[0].Kind, address: ways[0].Address, name: ways[0].Name, passwords: ways[0].Passwords}
	}
	switch at.kind {
	case labs.ProbePostgres, labs.ProbeMySQL:
		s.tables(ctx, at)
	case labs.ProbeRedis:
		s.keys(ctx, at, leads)
	case labs.ProbeMongo:
		s.collections(ctx, at, leads)
	default:
		s.calls(target, leads)
	}
}
