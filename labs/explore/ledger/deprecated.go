package ledger

import "github.com/mqlab/mqlab/labs/explore/ledger/internal/records"

// Inherit takes over what the ledger of a finished run has learned about the program.
//
// Deprecated: use Knowledge and Config.Known.
func (l *Ledger) Inherit(from *Ledger) {
	known := from.Knowledge()
	l.With(func(r *Records) { records.Know(r, known) })
}
