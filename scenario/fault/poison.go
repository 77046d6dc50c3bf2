package fault

import "time"

// AlwaysFail is a readable message whose data a server will never accept, such as a name that is too long.
var AlwaysFail = define(Kind{
	ID:         "poison",
	Hazard:     Poison,
	Help:       "each write for the middle message gets a data error in SQL, or a 400 in HTTP",
	Story:      "mqlab makes the servers refuse every write for one message",
	Relays:     true,
	Trouble:    Rejection,
	Lasts:      10 * time.Minute,
	Survivable: true,
	OwnWorld:   true,
	Recovery:   []Step{Platform.Endure, Platform.Restore, Platform.Resume},
})
