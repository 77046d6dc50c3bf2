package tap

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers/wire/kafka"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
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
	parts   []part
	staged  []part    // that the request adds to their transaction
	ends    *producer // whose transaction is over
}

// part holds the records for one partition.
type part struct {
	batch
	idempotent bool
	sent       []wire.Publication
}

func (e *effect) sent() (all []wire.Publication) {
	for _, x := range e.parts {
		all = append(all, x.sent...)
	}
	return all
}

// tellTransactions tells a watcher what a request adds to a transaction, and which transaction it ends.
func (e *effect) tellTransactions(w wire.Watcher) {
	for _, x := range e.staged {
		wire.Staged(w, x.producer, x.sent)
	}
	if e.ends != nil {
		wire.Concluded(w, *e.ends)
	}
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
				p.produce(&e, p.partition(t.Topic, t.TopicID, x.Partition), x.Records, r.Acks == 0)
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
func (p *program) produce(e *effect, to wire.Partition, raw []byte, unconfirmed bool) {
	got, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{}, &kmsg.FetchResponseTopicPartition{RecordBatches: raw}, p.decompressor, nil)
	var sent []wire.Publication
	for _, r := range got.Records {
		sent = append(sent, wire.Publication{To: to.Topic, Body: r.Value, Labels: labels(r), Unconfirmed: unconfirmed,
			Sample: func() message.Sample { return kafka.Sample(to.Topic, r) }})
	}
	var head kmsg.RecordBatch
	idempotent := sent != nil && head.ReadFrom(raw) == nil && head.Magic == 2 && head.ProducerID >= 0
	id := batch{producer{head.ProducerID, head.ProducerEpoch}, to, head.FirstSequence}
	switch {
	case !idempotent:
		e.parts = append(e.parts, part{batch: batch{to: to}, sent: sent})
	case p.batches[id]:
	case got.Records[0].Attrs.IsTransactional():
		open, x := p.transactions[id.producer], part{batch: id, sent: sent}
		open.parts, e.staged = append(open.parts, x), append(e.staged, x)
		p.transactions[id.producer], p.batches[id] = open, true
	default:
		e.parts = append(e.parts, part{batch: id, idempotent: true, sent: sent})
	}
}

// apply notes that a request goes to the broker. Until then the program may repeat the request.
func (p *program) apply(e effect) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, x := range e.parts {
		if x.idempotent {
			p.batches[x.batch] = true
		}
	}
	if e.ends != nil {
		delete(p.transactions, *e.ends)
	}
	if slices.ContainsFunc(e.commits, func(c wire.Position) bool { return c.Topic == p.hidden }) {
		p.hidden = ""
	}
}

// revert undoes apply for a request that has not reached the broker.
func (p *program) revert(e effect) {
	if e.ends != nil {
		p.reopen(e)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, x := range e.parts {
		delete(p.batches, x.batch)
	}
}
