package connect

import (
	"cmp"

	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/scenario"
)

// This file finds the address and the password of a database, from a program's requests and variables.

// Credentials is the part of a database's address that the program's requests show.
type Credentials struct {
	Kind                     scenario.ProbeKind
	User, Password, Database string
}

// KindOf returns the kind of database that speaks a protocol, or "".
func KindOf(p operation.Protocol) scenario.ProbeKind {
	return map[operation.Protocol]scenario.ProbeKind{
		operation.PostgreSQL: scenario.ProbePostgres, operation.MySQL: scenario.ProbeMySQL,
		operation.Redis: scenario.ProbeRedis, operation.MongoDB: scenario.ProbeMongo,
	}[p]
}

// CredentialsOf returns what a request shows of a login.
func CredentialsOf(data []byte) Credentials {
	a := operation.AccountOf(data)
	return Credentials{KindOf(a.Protocol), a.User, a.Password, a.Database}
}

// With adds what a later request shows.
func (l Credentials) With(later Credentials) Credentials {
	if cmp.Or(l.Kind, later.Kind) != later.Kind {
		return l
	}
	return Credentials{later.Kind, cmp.Or(later.User, l.User), cmp.Or(later.Password, l.Password), cmp.Or(later.Database, l.Database)}
}

// hidden reports whether the requests show nothing of the login, as under TLS.
func (l Credentials) hidden() bool { return l.User == "" && l.Database == "" }
