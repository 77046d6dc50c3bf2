package tap

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/gate/wire"
)

// uniqueKey is the property that holds a message's ID.
const uniqueKey = "UNIQ_KEY"

// topicOf returns a message's topic as the program sees it: a retry has its original topic.
func topicOf(m remoting.Message) string {
	if strings.HasPrefix(m.Topic, "%RETRY%") {
		return cmp.Or(m.Properties["RETRY_TOPIC"], m.Topic)
	}
	return m.Topic
}

func labels(m remoting.Message) string {
	return strings.Join(slices.Sorted(maps.Values(m.Properties)), " ")
}

func publication(m remoting.Message) wire.Publication {
	return wire.Publication{To: topicOf(m), Body: m.Body, Labels: labels(m)}
}

// sentBy returns the messages that a request makes visible to consumers.
func (p *program) sentBy(f *remoting.Frame) (sent []wire.Publication) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch f.Code {
	case remoting.SendMessage, remoting.SendShort, remoting.SendBatch:
		ms, _ := remoting.Sent(f) // the broker refuses a malformed request, too
		for _, m := range ms {
			if m.Properties["TRAN_MSG"] == "true" {
				p.halves[m.Properties[uniqueKey]] = publication(m)
			} else if m.Topic != "RMQ_SYS_TRACE_TOPIC" { // the client's own diagnostics
				sent = append(sent, publication(m))
			}
		}
	case remoting.EndTransaction:
		if half, open := p.halves[f.Fields["msgId"]]; open && f.Number("commitOrRollback") == remoting.Commit {
			sent = append(sent, half)
		}
	case remoting.SendBack:
		if m, known := p.pulled[f.Number("offset")]; known {
			sent = append(sent, returned(m, f))
		}
	}
	return sent
}

// returned describes the broker's copy of a message that the program sends back.
func returned(m remoting.Message, f *remoting.Frame) wire.Publication {
	p := publication(m)
	p.Returned = true
	exhausted := f.Fields["maxReconsumeTimes"] != "" && int64(m.Reconsumed) >= f.Number("maxReconsumeTimes")
	if exhausted || f.Number("delayLevel") < 0 {
		p.To = "%DLQ%" + f.Fields["group"]
	}
	return p
}

// apply notes that a request has gone to the broker.
func (p *program) apply(f *remoting.Frame) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case f.Code == remoting.EndTransaction && f.Number("commitOrRollback") != 0:
		delete(p.halves, f.Fields["msgId"])
	case f.Code == remoting.LockQueues:
		p.locks[string(f.Body)] = f
	}
}
