package servicetest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/sandbox"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/discover"
)

// prepareSamples gives a sandbox the data that the test's samples refer to: that of their producer, and the work of earlier
// messages.
func (t *Test) prepareSamples(ctx context.Context, box *sandbox.Sandbox) error {
	sc := &t.Lab.Scenario
	switch {
	case sc.Test.Producer == nil && sc.Test.Earlier == nil:
		return nil
	case box.Brokers == nil:
		return errors.New("the samples need a broker")
	}
	if err := t.runProducer(ctx, box); err != nil || sc.Test.Earlier == nil {
		return err
	}
	box.Say("samples", fmt.Sprintf("the program first handles the %d message(s) that come before them", len(sc.Test.Earlier)))
	if err := t.programIn(box).HandleEarlier(ctx, t.Driver, sc.Destination.Name()); err != nil {
		return fmt.Errorf("send the messages that come before the samples: %w", err)
	}
	return nil
}

func (t *Test) programIn(box *sandbox.Sandbox) discover.Program {
	return discover.Program{Test: t.Lab.Scenario.Test, Seed: t.Lab.Scenario.Seed, Patience: box.Patience, State: t.State}.Inside(box)
}

// runProducer gives the samples the IDs of the data that their producer writes this time.
func (t *Test) runProducer(ctx context.Context, box *sandbox.Sandbox) error {
	test := t.Lab.Scenario.Test
	if test.Producer == nil {
		return nil
	}
	box.Say("samples", "their producer runs again, to write their data: "+source.Shell(test.Producer.Command...))
	saved := slices.Concat(test.Samples, test.Earlier)
	renewed, err := t.programIn(box).Reproduce(ctx, t.Driver, saved)
	if err != nil {
		return err
	}
	if !slices.EqualFunc(renewed, saved, func(a, b message.Sample) bool { return a.Body == b.Body && a.BodyBase64 == b.BodyBase64 }) {
		box.Say("samples", "the test sends the producer's new messages, because they differ from the saved ones")
	}
	if count := len(test.Samples); test.Earlier != nil {
		renewed, test.Earlier = renewed[:count], renewed[count:]
	}
	test.Samples = renewed
	return nil
}
