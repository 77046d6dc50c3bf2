package fault

// LateRestart is a crash that takes long to notice or to repair, so that a marker for duplicates may expire.
var LateRestart = define(Kind{
	ID:       "late-restart",
	Hazard:   Crash,
	Help:     "SIGKILL, and the program stays down for ten minutes, or for the time of wait",
	Story:    "mqlab kills the program with SIGKILL, and restarts it much later",
	Strike:   Kill.Strike,
	Recovery: []Step{Platform.Reap, Platform.StayDown, Platform.Resume},
})
