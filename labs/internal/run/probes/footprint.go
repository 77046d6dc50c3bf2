package probes

import (
	"context"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
)

// Footprint answers "is this message done?" for a test without a probe. It knows the rows that a message usually leaves,
// and looks for them in the stores.
type Footprint interface {
	// Expect takes the number of a message that is about to be sent.
	Expect(number string)
	// HasRows reports whether a message is known to leave rows of its own.
	HasRows() bool
	// Refresh reads the stores. The other methods answer from the latest reading.
	Refresh(ctx context.Context)
	// Times returns how often each message seems to have been done, and Begun which have a part of their rows. Times needs the lock.
	Times(*ledger.Records) history.Counts
	Begun() history.Counts
	// KeepsAside reports whether the program seems to keep an unfinished message in a store. It needs the lock.
	KeepsAside(*ledger.Message) bool
	// InTransit reads the stores, and reports whether a message is still in a table that others only pass through.
	InTransit(context.Context, *ledger.Message) bool
	// NoteStage learns from a life cycle without a fault, between two of its parts. MarkHalfway then finds the life cycles
	// that have ended early in such a state. Both need the lock.
	NoteStage(*ledger.Message)
	MarkHalfway(*ledger.Records)
	// AwaitsRealTime notes for each message whether it waits for a clock that does not skip, and reports whether any does.
	// polls says that the program's own clock is such a clock, and that the idle program queries its database.
	AwaitsRealTime(ctx context.Context, trials []*ledger.Trial, polls bool) bool
}
