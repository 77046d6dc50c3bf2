package labs

import (
	"slices"
	"strings"
)

// The databases: for business rows and markers together, and for the markers of the
// designs that keep them elsewhere.
const (
	SQLite   = "sqlite"
	Postgres = "postgres"
	Redis    = "redis"
)

// UniqueKey makes the database refuse a second business row for an order.
const UniqueKey = "unique"

// Databases lists those that are no file of the run.
func Databases() []string { return []string{Postgres, Redis} }

// EnvDatabase is the variable that holds the address of a database.
func EnvDatabase(name string) string { return "MQLAB_" + strings.ToUpper(name) + "_URL" }

// OnDatabase begins the name of everything that a run makes on a database.
func OnDatabase(run string) string { return "mqlab_" + run + "_" }

// Databases lists what the scenario's consumers need.
func (sc *Scenario) Databases() []string {
	return slices.DeleteFunc(Databases(), func(name string) bool {
		return sc.Database != name && !slices.ContainsFunc(sc.Steps, func(s Step) bool {
			return s.RoleName() == RoleConsumer && Designs()[sc.ConsumerOf(s).Design].Markers == name
		})
	})
}
