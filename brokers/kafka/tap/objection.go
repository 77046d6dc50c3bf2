package tap

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/observe/wire"
)

// refusal returns a response that refuses the records of a Produce or an EndTxn for good. Clients
// split a batch after MESSAGE_TOO_LARGE, and give up after INVALID_RECORD. A commit gets the answer for a former member.
func refusal(r kmsg.Request) kmsg.Response {
	a := r.ResponseKind()
	switch a := a.(type) {
	case *kmsg.EndTxnResponse:
		a.Default()
		a.ErrorCode = kerr.InvalidTxnState.Code
	case *kmsg.OffsetCommitResponse:
		for _, t := range r.(*kmsg.OffsetCommitRequest).Topics {
			topic := kmsg.OffsetCommitResponseTopic{Topic: t.Topic, TopicID: t.TopicID}
			for _, x := range t.Partitions {
				topic.Partitions = append(topic.Partitions, kmsg.OffsetCommitResponseTopicPartition{Partition: x.Partition, ErrorCode: kerr.UnknownMemberID.Code})
			}
			a.Topics = append(a.Topics, topic)
		}
	case *kmsg.ProduceResponse:
		for _, t := range r.(*kmsg.ProduceRequest).Topics {
			topic := kmsg.ProduceResponseTopic{Topic: t.Topic, TopicID: t.TopicID}
			for _, x := range t.Partitions {
				refused := kmsg.NewProduceResponseTopicPartition()
				refused.Partition, refused.BaseOffset = x.Partition, noOffset
				refused.ErrorCode = kerr.InvalidRecord.Code
				topic.Partitions = append(topic.Partitions, refused)
			}
			a.Topics = append(a.Topics, topic)
		}
	}
	return a
}

// objections tells the watcher about the errors in the response to a request with an effect.
func (t *tap) objections(e effect, a kmsg.Response) {
	switch a := a.(type) {
	case *kmsg.ProduceResponse:
		for _, topic := range a.Topics {
			for _, x := range topic.Partitions {
				if x.ErrorCode != 0 && x.ErrorCode != kerr.DuplicateSequenceNumber.Code {
					wire.NotTaken(t.watch, t.retract(e, topic, x.Partition), errorName(x.ErrorCode))
				}
			}
		}
	case *kmsg.EndTxnResponse:
		if a.ErrorCode == 0 {
			return
		}
		t.reopen(e)
		wire.NotTaken(t.watch, e.sent(), errorName(a.ErrorCode))
		if e.commits != nil {
			t.complain(a.ErrorCode)
		}
	default:
		t.complain(commitError(a))
	}
}

// commitError returns an error code of a response to a commit, or 0.
func commitError(a kmsg.Response) (code int16) {
	switch a := a.(type) {
	case *kmsg.OffsetCommitResponse:
		for _, topic := range a.Topics {
			for _, x := range topic.Partitions {
				code = max(code, x.ErrorCode)
			}
		}
	case *kmsg.TxnOffsetCommitResponse:
		for _, topic := range a.Topics {
			for _, x := range topic.Partitions {
				code = max(code, x.ErrorCode)
			}
		}
	}
	return code
}

func (t *tap) complain(code int16) {
	if code != 0 {
		wire.Complained(t.watch, errorName(code))
	}
}

func errorName(code int16) string { return kerr.TypedErrorForCode(code).Message }

// retract forgets the records of a request that a partition has refused, so that a retry counts
// again. The result holds the records that the watcher knows.
func (p *program) retract(e effect, topic kmsg.ProduceResponseTopic, number int32) (sent []wire.Publication) {
	p.mu.Lock()
	defer p.mu.Unlock()
	to := p.partition(topic.Topic, topic.TopicID, number)
	for _, x := range e.parts {
		if x.to == to {
			sent = append(sent, x.sent...)
			delete(p.batches, x.batch)
		}
	}
	for _, staged := range e.staged {
		id := staged.batch
		if open, ok := p.transactions[id.producer]; ok && id.to == to {
			open.parts = slices.DeleteFunc(slices.Clone(open.parts), func(x part) bool { return x.batch == id })
			p.transactions[id.producer] = open
			delete(p.batches, id)
		}
	}
	return sent
}

// reopen restores a transaction whose commit the broker has refused, because the program may try again.
func (p *program) reopen(e effect) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.transactions[*e.ends] = effect{commits: e.commits, parts: e.parts}
}
