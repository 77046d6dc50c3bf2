package scenario

import (
	"slices"
	"strings"
)

// The databases. SQLite and Postgres hold business rows and markers; Redis holds only markers.
const (
	SQLite   = "sqlite"
	Postgres = "postgres"
	Redis    = "redis"
)

// UniqueKey makes the database refuse a second business row for an order.
const UniqueKey = "unique"

// Databases lists the databases that need a server.
func Databases() []string { return []string{Postgres, Redis} }

// EnvDatabase is the variable that holds the address of a database.
func EnvDatabase(name string) string { return "MQLAB_" + strings.ToUpper(name) + "_URL" }

// OnDatabase returns the prefix of every name that a run creates in a database.
func OnDatabase(run string) string { return "mqlab_" + run + "_" }

// Databases lists the database servers that the scenario needs.
func (sc *Scenario) Databases() []string {
	return slices.DeleteFunc(Databases(), func(name string) bool {
		return sc.Database != name && !slices.ContainsFunc(sc.Steps, func(s Step) bool {
			return s.RoleName() == RoleConsumer && Designs()[sc.ConsumerOf(s).Design].Markers == name
		})
	})
}
