package explore

import (
	"context"
	"fmt"
	"strings"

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
	found := fmt.Sprintf("%s holds messages that no test has sent (%d waiting)", b.profile.Source.Name, waiting)
	if store := b.ledger.TemporaryStore; store != "" {
		return obstacle("%s; %s", found, ledger.WouldVanish(store))
	}
	b.progress(Progress{Phase: Warning, Name: found + ". The program is about to handle them"})
	return nil
}

// inspect stops at the first foreign message, because RabbitMQ marks every message that was looked at.
func (b *backlog) inspect(ctx context.Context, ours func(brokers.Message) bool) (waiting int64, foreign bool, err error) {
	if b.sifter == nil {
		return 0, false, nil
	}
	result, err := b.sifter.Sift(ctx, func(m brokers.Message) brokers.Choice {
		if foreign = !ours(m); foreign {
			return brokers.KeepRest
		}
		return brokers.Keep
	})
	return result.Waiting, foreign, err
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
