package database

import (
	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/scenario"
)

// dormant recognizes the threads that a skip of the clock need not wake; see tracer.Options. Waking them all would take
// most of a test's time.
var dormant = map[scenario.ProbeKind]func(name, title string) bool{
	scenario.ProbePostgres: func(_, title string) bool { return postgresHousekeeper().MatchString(title) },
	scenario.ProbeMongo:    func(name, _ string) bool { return !mongoServant().MatchString(name) },
}

var (
	postgresHousekeeper = lazy.Regexp(`^postgres: (checkpointer|background writer|walwriter|io worker|logical replication launcher|stats collector)`)
	// mongoServant matches the threads whose timers a client can notice: those of connections, which inherit the name of
	// the listener, and those that end documents, transactions and cursors, or that keep a change stream moving.
	mongoServant = lazy.Regexp(`^(conn\d|listener|thread\d|TTLMonitor|abortEx|clientc|NoopWriter)`)
)
