package probes

import (
	"context"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

// Footprint answers "is this message done?" from the stores. It only guides the waits; see package done.
type Footprint interface {
	// Expect takes the number of a message that is about to be sent.
	Expect(number string)
	// Count returns how often each message seems to have been done, and which have a part of their rows.
	Count(ctx context.Context) (times, begun history.Counts)
	// MarkHalfway finds the life cycles that have ended early in a proper state. It needs the lock.
	MarkHalfway(*ledger.Records)
}
