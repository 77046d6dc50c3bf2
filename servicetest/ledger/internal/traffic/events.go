package traffic

import (
	"bytes"
	"slices"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
)

// Event is a copy of a publication, which stays valid after its tap has gone on.
type Event struct {
	To     string
	Body   []byte
	Sample message.Sample // has the key and the headers
	labels string
}

// Events lists the publications that the broker has kept.
type Events []Event

// Add notes a publication while its tap waits.
func (all *Events) Add(p wire.Publication) {
	e := Event{To: p.To, Body: bytes.Clone(p.Body), labels: p.Labels}
	if p.Sample != nil {
		e.Sample = p.Sample()
	}
	*all = append(*all, e)
}

// Remove takes back a publication. It prefers an event with the same key and headers, but a broker may have changed
// the headers of a message that it returns.
func (all *Events) Remove(p wire.Publication) {
	sameBody := func(e Event) bool { return e.To == p.To && bytes.Equal(e.Body, p.Body) }
	i := slices.IndexFunc(*all, func(e Event) bool { return sameBody(e) && e.labels == p.Labels })
	if i < 0 {
		i = slices.IndexFunc(*all, sameBody)
	}
	if i >= 0 {
		*all = slices.Delete(*all, i, i+1)
	}
}
