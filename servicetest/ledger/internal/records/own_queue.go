package records

import (
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/requests"
)

// OwnQueue describes how a service takes the jobs out of Redis that it has added for its requests.
type OwnQueue struct {
	Server  string
	Request []string // the arguments of the first request that has brought a message without naming it
	Waited  bool     // that request is older than the test's first message
	Fetches int
}

// noteOwnJob takes each answer of a server.
func (r Recorder) noteOwnJob(m moment.Moment, a requests.Answer) {
	bringsMessage := a.Numbers != nil && a.Request.Numbers == nil
	if !r.config.Source.Requests || !bringsMessage || !r.By.decoder.MayTake(m) {
		return
	}
	q := &r.OwnQueue
	q.Fetches++
	if q.Server == "" {
		q.Server, q.Request, q.Waited = m.Target, r.By.decoder.Words(m), a.Early
	}
}
