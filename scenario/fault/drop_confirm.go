package fault

import "github.com/mqlab/mqlab/observe/wire"

// DropConfirm is a send that times out although the broker has the message.
var DropConfirm = define(Kind{
	ID:         "drop-confirm",
	Hazard:     Connection,
	Help:       "the broker takes the publish, and its confirm is lost",
	Story:      "mqlab lets a publish arrive, drops the confirm and breaks the connection",
	Error:      "the confirm of a publish was lost",
	Refusal:    wire.ErrLoseConfirm,
	Survivable: true,
	Recovery:   []Step{Platform.Resume, Platform.Renew},
})
