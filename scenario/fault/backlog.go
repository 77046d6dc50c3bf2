package fault

// Backlog is a program that comes back after it has been down for a while.
var Backlog = define(Kind{
	ID:       "backlog",
	Hazard:   Crash,
	Help:     "SIGKILL, and a start under the backlog of `meanwhile`",
	Story:    "mqlab kills the program, and starts it again under a large backlog",
	Strike:   Kill.Strike,
	OwnWorld: true,
	Recovery: Kill.Recovery,
})
