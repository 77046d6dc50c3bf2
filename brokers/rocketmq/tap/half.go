package tap

import (
	"time"

	"github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/observe/wire"
)

const (
	// mostChecks is how often a broker with default settings asks about a half message before it
	// discards the message.
	mostChecks = 15
	// lastCheck is the silence after which a broker that has asked every second has given up.
	lastCheck = 5 * time.Second
)

// half is a transactional message without a decision.
type half struct {
	wire.Publication
	checks  int // that the program has answered with "unknown"
	checked time.Time
}

// answered notes the program's word about a half message. It needs the lock.
func (p *program) answered(f *remoting.Frame) {
	id := f.Fields["msgId"]
	h, open := p.halves[id]
	switch {
	case f.Number("commitOrRollback") != 0:
		delete(p.halves, id)
	case open && f.Fields["fromTransactionCheck"] == "true":
		h.checks, h.checked = h.checks+1, time.Now()
		p.halves[id] = h
	}
}

// undecided counts the half messages about which the broker will ask again.
func (p *program) undecided() (count int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, h := range p.halves {
		if h.checks == 0 || h.checks < mostChecks && time.Since(h.checked) < lastCheck {
			count++
		}
	}
	return count
}
