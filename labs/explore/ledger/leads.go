package ledger

import (
	"bytes"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/propose"
)

// keepLead keeps a moment's data for the search for a probe. A file that mentions no message is no
// lead, unless it is a database.
func (r *Records) keepLead(m moment.Moment, data []byte) {
	telling := m.Numbers != nil || m.Verb == moment.Send || m.Commits()
	if r.config.KeepsLeads && telling && len(r.Leads) < timing.MostLeads {
		data = bytes.Clone(data[:min(len(data), timing.MostLeadData)])
		r.Leads = append(r.Leads, propose.Lead{Verb: m.Verb, Target: m.Target, Text: m.Text, Data: data})
	}
}

// Touched counts each message once that the program has mentioned in its work, or has acknowledged
// after a write.
func (r *Records) Touched() history.Counts {
	counts := history.Counts{}
	for number, m := range r.messages {
		if len(m.work) > 0 || m.Work.StoredFirst {
			counts[number] = 1
		}
	}
	return counts
}
