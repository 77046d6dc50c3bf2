// Package protect keeps a test in place from damaging the user's messages and data.
package protect

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run/obstacle"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
)

// Backlog protects the messages that no test has sent. Only a broker that outlives the test can have any.
type Backlog struct {
	Sifter   sources.Sifter // nil if the broker belongs to the test
	Earlier  EarlierTests
	Reach    []string // the user's servers that a worker may reach
	Ledger   *ledger.Ledger
	Source   sources.Source
	Course   *history.Course
	Progress *progress.Reporter

	checked sync.Map // the other queues that hold no foreign message, or have had their warning
}

// otherSifter is a source that can look through any queue of its broker.
type otherSifter interface {
	SiftOther(ctx context.Context, name string, choose func(brokers.Message) brokers.Choice) (brokers.Sifted, error)
}

// TemporaryStore returns the flag by which the program's work goes to a place that ends with the test, or "".
func TemporaryStore(t *labs.Test) string {
	switch {
	case len(t.Servers) > 0:
		return "--server"
	case len(t.Mocks) > 0:
		return "--mock"
	case t.Compose != "":
		return "--compose"
	case t.Image != "":
		return "--image"
	}
	return ""
}

// Shared reports whether other people's messages may be in the source.
func (b *Backlog) Shared() bool { return b.Sifter != nil }

// Check refuses foreign messages whose work would vanish, and warns of any others.
func (b *Backlog) Check(ctx context.Context) error {
	if len(b.Reach) > 0 {
		b.Progress.Warn("mqlab cannot look for waiting jobs on " + strings.Join(b.Reach, ", ") +
			". If the worker's queue is there, the worker is about to take them all")
	}
	waiting, foreign, err := b.inspect(ctx, b.Earlier.include)
	if err != nil || !foreign {
		return err
	}
	defer b.Progress.Flush()
	return b.refuseOrWarn(b.Ledger.Source.Name, waiting)
}

// CheckOther is Check for a further queue that the program is about to read with auto-ack.
func (b *Backlog) CheckOther(ctx context.Context, queue string) error {
	source, able := b.Source.(otherSifter)
	if ownBroker := b.Ledger.Leftover == nil; ownBroker || !able {
		return nil
	}
	if _, checked := b.checked.Load(queue); checked || b.Ledger.Source.Is(queue) {
		return nil
	}
	var foreign bool
	result, err := source.SiftOther(ctx, queue, untilForeign(b.sentByATest, &foreign))
	if err == nil && foreign {
		err = b.refuseOrWarn(queue, result.Waiting)
	}
	if err == nil {
		b.checked.Store(queue, true)
	}
	return err
}

func (b *Backlog) refuseOrWarn(queue string, waiting int64) error {
	found := fmt.Sprintf("%s holds messages that no test has sent (%d waiting)", queue, waiting)
	if store := b.Ledger.TemporaryStore; store != "" {
		return obstacle.Errorf("%s; %s", found, ledger.WouldVanish(store))
	}
	b.Progress.WarnLater(found + ". The program is about to handle them")
	return nil
}

func (b *Backlog) inspect(ctx context.Context, ours func(brokers.Message) bool) (waiting int64, foreign bool, err error) {
	if b.Sifter == nil {
		return 0, false, nil
	}
	result, err := b.Sifter.Sift(ctx, untilForeign(ours, &foreign))
	return result.Waiting, foreign, err
}

// untilForeign stops at the first foreign message, because RabbitMQ marks every message that was looked at.
func untilForeign(ours func(brokers.Message) bool, found *bool) func(brokers.Message) brokers.Choice {
	return func(m brokers.Message) brokers.Choice {
		if ours(m) {
			return brokers.Keep
		}
		*found = true
		return brokers.KeepRest
	}
}

func (b *Backlog) sentByATest(m brokers.Message) bool {
	return ledger.Read(b.Ledger, func(r *ledger.Records) bool { return !r.Foreign(wire.Unzipped(m.Body), labelsOf(m)) })
}

// Busy reports whether foreign messages are waiting, or have arrived since the baseline run. The program
// must have ended.
func (b *Backlog) Busy(ctx context.Context) (bool, error) {
	_, foreign, err := b.inspect(ctx, b.sentByATest)
	return foreign || ledger.Read(b.Ledger, func(r *ledger.Records) bool { return r.Contact.Traffic }), err
}

// Discard removes the test's waiting messages. The program must have ended.
func (b *Backlog) Discard(ctx context.Context, source sources.Discarder) error {
	if b.Sifter == nil {
		return source.Discard(ctx)
	}
	result, err := b.Sifter.Sift(ctx, func(m brokers.Message) brokers.Choice {
		if b.sentByATest(m) {
			return brokers.Remove
		}
		return brokers.Keep
	})
	b.Course.Unremoved = result.Blocked
	return err
}
