// Package login finds the address and the password of a database, from a program's requests and variables.
package login

import (
	"cmp"

	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs"
)

// Login is the part of a database's address that the program's requests show.
type Login struct {
	Kind                     labs.ProbeKind
	User, Password, Database string
}

// KindOf returns the kind of database that speaks a protocol, or "".
func KindOf(p operation.Protocol) labs.ProbeKind {
	return map[operation.Protocol]labs.ProbeKind{
		operation.PostgreSQL: labs.ProbePostgres, operation.MySQL: labs.ProbeMySQL,
		operation.Redis: labs.ProbeRedis, operation.MongoDB: labs.ProbeMongo,
	}[p]
}

// Of returns what a request shows of a login.
func Of(data []byte) Login {
	a := operation.AccountOf(data)
	return Login{KindOf(a.Protocol), a.User, a.Password, a.Database}
}

// With adds what a later request shows.
func (l Login) With(later Login) Login {
	if cmp.Or(l.Kind, later.Kind) != later.Kind {
		return l
	}
	return Login{later.Kind, cmp.Or(later.User, l.User), cmp.Or(later.Password, l.Password), cmp.Or(later.Database, l.Database)}
}

// hidden reports whether the requests show nothing of the login, as under TLS.
func (l Login) hidden() bool { return l.User == "" && l.Database == "" }
