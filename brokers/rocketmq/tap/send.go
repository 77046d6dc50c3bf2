package tap

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/observe/wire"
)

// uniqueKey is the property that holds a message's ID.
const uniqueKey = "UNIQ_KEY"

// retryPrefix begins the name of the topic that holds the retries of a group.
const retryPrefix = "%RETRY%"

// topicOf returns a message's topic as the program sees it: a retry has its original topic.
func topicOf(m remoting.Message) string {
	if strings.HasPrefix(m.Topic, retryPrefix) {
		return cmp.Or(m.Properties["RETRY_TOPIC"], m.Topic)
	}
	return m.Topic
}

func labels(m remoting.Message) string {
	return strings.Join(slices.Sorted(maps.Values(m.Properties)), " ")
}

func publication(m remoting.Message) wire.Publication {
	return wire.Publication{To: topicOf(m), Body: m.Body, Labels: labels(m), Sample: m.Sample}
}

// sentBy returns the messages that a request makes visible to consumers.
func (p *program) sentBy(f *remoting.Frame) (r request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch f.Code {
	case remoting.SendMessage, remoting.SendShort, remoting.SendBatch:
		ms, _ := remoting.Sent(f) // the broker refuses a malformed request, too
		for _, m := range ms {
			if m.Properties["TRAN_MSG"] == "true" {
				r.half = m.Properties[uniqueKey]
				p.halves[r.half] = half{Publication: publication(m)}
			} else if m.Topic != "RMQ_SYS_TRACE_TOPIC" { // the client's own diagnostics
				sent := publication(m)
				sent.Unconfirmed = f.Flag&remoting.OneWay != 0
				r.sent = append(r.sent, sent)
			}
		}
	case remoting.EndTransaction:
		if h, open := p.halves[f.Fields["msgId"]]; open && f.Number("commitOrRollback") == remoting.Commit {
			h.Half, h.Unconfirmed = true, f.Flag&remoting.OneWay != 0
			r.sent = append(r.sent, h.Publication)
		}
	case remoting.SendBack:
		if m, known := p.pulled[f.Number("offset")]; known {
			r.sent = append(r.sent, returned(m, f))
		}
	}
	return r
}

// standIn sends the broker a harmless request instead of a refused request. stored replaces the response.
func (t *tap) standIn(f *remoting.Frame, to io.Writer) error {
	harmless := *f
	harmless.Code, harmless.Body = remoting.MinOffset, nil
	harmless.Fields = map[string]string{"topic": "TBW102", "queueId": "0"}
	b, err := signed(&harmless, t.broker)
	if err == nil {
		_, err = to.Write(b)
	}
	return err
}

// storedCodes are the responses after which the broker has the message. The codes after Success
// report a missed deadline for the disk or for a replica.
var storedCodes = []int{remoting.Success, 10, 11, 12}

// stored follows the response to a request with messages. The error wire.ErrLoseConfirm breaks the connection.
func (t *tap) stored(r request, f *remoting.Frame) (err error) {
	if errors.Is(r.fault, wire.ErrRefuse) {
		f.Code, f.Remark, f.Fields = remoting.IllegalMessage, "mqlab refuses this message", nil
		f.Raw, err = f.Append(nil)
		return err
	}
	if !slices.Contains(storedCodes, f.Code) {
		t.mu.Lock()
		delete(t.halves, r.half)
		t.mu.Unlock()
		wire.NotTaken(t.watch, r.sent, cmp.Or(f.Remark, fmt.Sprint("error ", f.Code)))
	}
	return r.fault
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
func (p *program) apply(ctx context.Context, f *remoting.Frame) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch f.Code {
	case remoting.EndTransaction:
		p.answered(f)
	case remoting.LockQueues:
		p.locks[string(f.Body)] = lock{wire.CallerOf(ctx), f}
	}
}
