package history

import "time"

// State says what mqlab has learned about the program's stores. It holds none of their rows.
type State struct {
	Exempt []string `json:"exempt,omitempty"` // the tables of a job queue
	Gaps   []Gap    `json:"gaps,omitempty"`
	// Compared names the tables, keys, files and events that a message changes, and that mqlab has compared.
	Compared []string `json:"compared,omitempty"`

	// Untouched names the tables that no message of the test has changed.
	Untouched []string `json:"untouched,omitempty"`

	Masks      []string `json:"masks,omitempty"`      // what is not compared literally, and why
	Erased     []string `json:"erased,omitempty"`     // the places whose work a mere restart erases
	Supply     int      `json:"supply,omitempty"`     // see scenario.Scenario.Supply
	Undone     bool     `json:"undone,omitempty"`     // the last message of a life cycle removes all that the others have stored
	OnlyEvents bool     `json:"onlyEvents,omitempty"` // the events are all the work, so they must not repeat
}

// EventsTo begins the name of a place that is the destination of events.
const EventsTo = "the events to "

// LateWork is the place of a gap for a program whose clock could not be moved.
const LateWork = "late work"

// Acks is the place of a gap for a worker whose jobs come back without a fault.
const Acks = "acks"

// Gap is a place that mqlab could not compare.
type Gap struct {
	Place string `json:"place"`
	Why   string `json:"why"`
	// Unread is set if the place could not be read.
	Unread bool `json:"unread,omitempty"`
	Counts bool `json:"counts,omitempty"` // a difference there would have counted for the verdict
	Probed bool `json:"probed,omitempty"` // a probe reads the place instead
	// Reached is set if the place is a server of --reach, which no run can restore.
	Reached bool `json:"reached,omitempty"`
	// Differs is set if the faults have changed the place, and mqlab cannot tell whether that is harmful.
	Differs bool `json:"differs,omitempty"`
	// Work is set if the place holds the work of a message, so that only a probe can replace its comparison.
	Work bool `json:"work,omitempty"`
	// Log is set if the place is a file that is named like a log.
	Log bool `json:"log,omitempty"`
	// Wait is set if a timer changes the place after the horizon. A horizon of this length would include it.
	Wait time.Duration `json:"wait,omitempty"`
	// Step names a step of the work whose loss the comparison would not notice. Position is its place in Profile.One.
	Step     string `json:"step,omitempty"`
	Position int    `json:"position,omitempty"`
}

// Difference is a way in which the stores do not look as they would without a fault.
type Difference struct {
	Place string `json:"place"` // TABLE or TABLE.COLUMN, as --ignore takes it
	Text  string `json:"text"`  // such as "payments has no row"
	// Surplus is set if there is too much. Otherwise something is missing or wrong.
	Surplus bool `json:"surplus,omitempty"`
	// Times says how often the work of a message seems to have been done, if an experiment has too much of it. 0 is unknown.
	Times int `json:"times,omitempty"`
	// Whole is set if an experiment has a row, a call or an event too many or too few, and not just another value.
	Whole bool `json:"whole,omitempty"`
	// Replaced is set if a text differs in more than its numbers, and has not merely grown.
	Replaced bool `json:"replaced,omitempty"`
	// FromPool is set if a message has taken a further row of a pool, such as a second seat.
	FromPool bool `json:"fromPool,omitempty"`
	// Want and Got hold a value or a row without and with the fault, cut around the place where they differ. One of
	// them is empty for a row that only one run has, and both are if Text says all that is known.
	Want string `json:"want,omitempty"`
	Got  string `json:"got,omitempty"`
}

// Horizon is the time that the program was given to settle.
type Horizon struct {
	Reached time.Duration `json:"reached,omitempty"` // on the program's clock
	Skipped time.Duration `json:"skipped,omitempty"` // the part of it that took no real time
}
