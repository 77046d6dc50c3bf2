package requests

import (
	"sync"

	"github.com/mqlab/mqlab/observe/moment"
)

// Reads knows which files and servers are read by the program or by a probe. It needs no lock.
type Reads struct {
	filesRead *sync.Map
	probed    func(path string) bool
}

// NewReads also returns the function that notes a file which the program reads.
func NewReads(probed func(path string) bool) (_ Reads, reading func(path string)) {
	r := Reads{filesRead: new(sync.Map), probed: probed}
	return r, r.reading
}

func (r Reads) reading(path string) {
	if _, known := r.filesRead.Swap(path, true); !known {
		r.filesRead.Store(moment.General(path), true)
	}
}

// Matters reports whether a probe reads a file or a server, or the program reads that file. A log that the
// program reads may be its list of finished messages. Numbers in the name do not count, because RocksDB reads
// 000017.log and then writes 000018.log.
func (r Reads) Matters(target string) bool {
	_, read := r.filesRead.Load(moment.General(target))
	return read || r.probed(target)
}

// EachRead calls f with each file that the program has read.
func (r Reads) EachRead(f func(path string)) {
	for path := range r.filesRead.Range {
		f(path.(string))
	}
}
