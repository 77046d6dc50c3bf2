package ledger

import (
	"sync"

	"github.com/mqlab/mqlab/gate/moment"
)

// reads knows which files and servers are read by the program or by a probe.
type reads struct {
	filesRead *sync.Map
	probed    func(path string) bool
}

// Reading notes that the program reads a file. It takes no lock, because the tracer waits for it.
func (w Watcher) Reading(path string) {
	if _, known := w.ledger.records.filesRead.Swap(path, true); !known {
		w.ledger.records.filesRead.Store(moment.General(path), true)
	}
}

// Matters reports whether a probe reads a file or a server, or the program reads that file. A log that the
// program reads may be its list of finished messages. Numbers in the name do not count, because RocksDB reads
// 000017.log and then writes 000018.log.
func (r reads) Matters(target string) bool {
	_, read := r.filesRead.Load(moment.General(target))
	return read || r.probed(target)
}
