package tap

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/gate/wire"
)

// producer identifies an idempotent producer. A restart changes the epoch, so the open
// transaction of a killed instance never counts.
type producer struct {
	id    int64
	epoch int16
}

// batch identifies the records of an idempotent producer. The broker drops a repeated batch.
type batch struct {
	producer
	to       wire.Partition
	sequence int32
}

// effect is the lasting result of a request or of a transaction.
type effect struct {
	commits []wire.Position
	sent    []wire.Publication
	batches []batch
	ends    *producer // whose transaction is over
}

// effectOf returns the effect that a request has at once. The parts of a transaction are kept
// until the transaction ends.
func (p *program) effectOf(r kmsg.Request) (e effect) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch r := r.(type) {
	case *kmsg.ProduceRequest:
		for _, t := range r.Topics {
			for _, x := range t.Partitions {
				p.produce(&e, p.partition(t.Topic, t.TopicID, x.Partition), x.Records)
			}
		}
	case *kmsg.OffsetCommitRequest:
		for _, t := range r.Topics {
			for _, x := range t.Partitions {
				e.commit(p.partition(t.Topic, t.TopicID, x.Partition), x.Offset)
			}
		}
	case *kmsg.TxnOffsetCommitRequest:
		by := producer{r.ProducerID, r.ProducerEpoch}
		open := p.transactions[by]
		for _, t := range r.Topics {
			for _, x := range t.Partitions {
				open.commit(p.partition(t.Topic, t.TopicID, x.Partition), x.Offset)
			}
		}
		p.transactions[by] = open
	case *kmsg.EndTxnRequest:
		by := producer{r.ProducerID, r.ProducerEpoch}
		if r.Commit {
			e = p.transactions[by]
		}
		e.ends = &by
	}
	return e
}

// commit replaces an earlier commit for the same partition.
func (e *effect) commit(at wire.Partition, offset int64) {
	e.commits = slices.DeleteFunc(e.commits, func(c wire.Position) bool { return c.Partition == at })
	e.commits = append(e.commits, wire.Position{Partition: at, Offset: offset})
}

// produce adds a batch to e or to its transaction. The caller holds the lock.
func (p *program) produce(e *effect, to wire.Partition, raw []byte) {
	got, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{}, &kmsg.FetchResponseTopicPartition{RecordBatches: raw}, p.decompressor, nil)
	var sent []wire.Publication
	for _, r := range got.Records {
		sent = append(sent, wire.Publication{To: to.Topic, Body: r.Value, Labels: labels(r)})
	}
	var head kmsg.RecordBatch
	idempotent := sent != nil && head.ReadFrom(raw) == nil && head.Magic == 2 && head.ProducerID >= 0
	id := batch{producer{head.ProducerID, head.ProducerEpoch}, to, head.FirstSequence}
	switch {
	case !idempotent:
		e.sent = append(e.sent, sent...)
	case p.batches[id]:
	case got.Records[0].Attrs.IsTransactional():
		open := p.transactions[id.producer]
		open.sent = append(open.sent, sent...)
		p.transactions[id.producer], p.batches[id] = open, true
	default:
		e.sent, e.batches = append(e.sent, sent...), append(e.batches, id)
	}
}

// apply notes that a request has gone to the broker. Until then the program may repeat the request.
func (p *program) apply(e effect) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, id := range e.batches {
		p.batches[id] = true
	}
	if e.ends != nil {
		delete(p.transactions, *e.ends)
	}
	if slices.ContainsFunc(e.commits, func(c wire.Position) bool { return c.Topic == p.hidden }) {
		p.hidden = ""
	}
}
