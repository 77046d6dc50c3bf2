package records

import (
	"github.com/mqlab/mqlab/servicetest/ledger/internal/jobs"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/requests"
)

// Knowledge is what the records of a run have learned about the program.
type Knowledge struct {
	Queue     jobs.Knowledge
	API       API
	Requests  requests.Knowledge
	Threads   bool
	FilesRead []string
}

// KnowledgeOf returns what the records of a finished run have learned.
func KnowledgeOf(r *Records) Knowledge {
	k := Knowledge{Queue: jobs.KnowledgeOf(&r.Queue), API: r.producer.API, Requests: r.requests.Knowledge(), Threads: r.Threads}
	r.EachRead(func(path string) { k.FilesRead = append(k.FilesRead, path) })
	return k
}

// Know prepares new records for a known program.
func Know(r *Records, k Knowledge) {
	r.Queue, r.Threads = jobs.Known(k.Queue), k.Threads
	if k.API.Ports != nil {
		r.producer.API = k.API
	}
	r.requests.Know(k.Requests)
	for _, path := range k.FilesRead {
		r.reading(path)
	}
}
