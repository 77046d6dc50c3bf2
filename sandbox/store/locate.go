package store

import (
	"cmp"
	"context"

	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// Locate returns a probe that can log in to the database of an operation. Note must have seen the program's login.
func (s *Stores) Locate(ctx context.Context, server string, op operation.Operation) (scenario.Probe, bool) {
	at := place{server, cmp.Or(op.Database, op.Schema)}
	s.noting.Lock()
	l := s.logins[place{target: server}].With(s.logins[at])
	s.noting.Unlock()
	l.Kind, l.Database = cmp.Or(connect.KindOf(op.Protocol), l.Kind), cmp.Or(at.database, l.Database)
	d := &database{place: at, login: l}
	if d.logIn(ctx, s.config) != nil {
		return scenario.Probe{}, false
	}
	d.reader.close()
	return d.probe, true
}

// ChangesData reports whether an operation may change what a database stores.
func ChangesData(o operation.Operation) bool { return changesData(o) }
