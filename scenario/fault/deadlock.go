package fault

// Deadlock is a database that picks the handler's transaction as the victim of a deadlock.
var Deadlock = define(Kind{
	ID:       "deadlock",
	Hazard:   Errors,
	Help:     "PostgreSQL or MySQL reports a deadlock and aborts the transaction",
	Story:    "mqlab makes the database report a deadlock and abort the transaction",
	Error:    "the database had reported a deadlock",
	Relays:   true,
	Trouble:  Conflict,
	AtWrites: &AtWrites{Counts: anyRequest, Prefix: "deadlock at "},
	Recovery: []Step{Platform.Resume, Platform.Renew},
})
