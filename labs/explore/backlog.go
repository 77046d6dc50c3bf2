package explore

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
)

// backlog protects the messages that no test has sent. Only a broker that outlives the test can have any.
type backlog struct {
	*shared
	sifter    sources.Sifter // nil if the broker belongs to the test
	leftovers leftovers
	checked   sync.Map // the other queues that hold no foreign message, or have had their warning
}

// otherSifter is a source that can look through any queue of its broker.
type otherSifter interface {
	SiftOther(ctx context.Context, name string, choose func(brokers.Message) brokers.Choice) (brokers.Sifted, error)
}

// temporaryStore returns the flag by which the program's work goes to a place that ends with the test, or "".
func temporaryStore(t *labs.Test) string {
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

// check refuses foreign messages whose work would vanish, and warns of any others.
func (b *backlog) check(ctx context.Context) error {
	if reach := b.leftovers.scenario.Test.Reach; len(reach) > 0 {
		b.progress(Progress{Phase: Warning, Name: "mqlab cannot look for waiting jobs on " + strings.Join(reach, ", ") +
			". If the worker's queue is there, the worker is about to take them all"})
	}
	waiting, foreign, err := b.inspect(ctx, b.leftovers.include)
	if err != nil || !foreign {
		return err
	}
	defer b.reportWarnings()
	return b.refuseOrWarn(b.profile.Source.Name, waiting)
}

// checkOther is check for a further queue that the program is about to read with auto-ack.
func (b *backlog) checkOther(ctx context.Context, queue string) error {
	source, able := b.source.(otherSifter)
	_, checked := b.checked.Load(queue)
	if ownBroker := b.ledger.Leftover == nil; ownBroker || !able || checked || b.ledger.Source.Is(queue) {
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

func (b *backlog) refuseOrWarn(queue string, waiting int64) error {
	found := fmt.Sprintf("%s holds messages that no test has sent (%d waiting)", queue, waiting)
	if store := b.ledger.TemporaryStore; store != "" {
		return obstacle("%s; %s", found, ledger.WouldVanish(store))
	}
	b.warnLater(found + ". The program is about to handle them")
	return nil
}

func (b *backlog) inspect(ctx context.Context, ours func(brokers.Message) bool) (waiting int64, foreign bool, err error) {
	if b.sifter == nil {
		return 0, false, nil
	}
	result, err := b.sifter.Sift(ctx, untilForeign(ours, &foreign))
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

func (b *backlog) sentByATest(m brokers.Message) bool {
	return ledger.Read(b.ledger, func(r *ledger.Records) bool { return !r.Foreign(wire.Unzipped(m.Body), labelsOf(m)) })
}

// busy reports whether foreign messages are waiting, or have arrived since the baseline run. The program
// must have ended.
func (b *backlog) busy(ctx context.Context) (bool, error) {
	_, foreign, err := b.inspect(ctx, b.sentByATest)
	return foreign || ledger.Read(b.ledger, func(r *ledger.Records) bool { return r.Contact.Traffic }), err
}

// discard removes the test's waiting messages. The program must have ended.
func (b *backlog) discard(ctx context.Context, source sources.Discarder) error {
	if b.sifter == nil {
		return source.Discard(ctx)
	}
	result, err := b.sifter.Sift(ctx, func(m brokers.Message) brokers.Choice {
		if b.sentByATest(m) {
			return brokers.Remove
		}
		return brokers.Keep
	})
	b.course.Unremoved = result.Blocked
	return err
}
