package fault

// IdleOutage meets only the program's polls and its idle connections.
var IdleOutage = define(Kind{
	ID:         "idle-outage",
	Hazard:     Errors,
	Help:       "a long outage that begins once the program is idle",
	Story:      "mqlab keeps a server away for a minute while the program is idle",
	Error:      "a server had been away",
	Relays:     true,
	Trouble:    Absence,
	Lasts:      LongOutage.Lasts,
	WhenIdle:   true,
	Survivable: true,
	Recovery:   LongOutage.Recovery,
})
