package servicetest

import (
	"context"
	"errors"
	"fmt"
	"reflect"

	"github.com/mqlab/mqlab/sandbox"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/discover"
)

// runProducer gives a sandbox the data that the test's samples refer to, and gives the samples the IDs of that data.
func (t *Test) runProducer(ctx context.Context, box *sandbox.Sandbox) error {
	test := t.Lab.Scenario.Test
	switch {
	case test.Producer == nil:
		return nil
	case box.Brokers == nil:
		return errors.New("the producer of the samples needs a broker")
	}
	box.Say("samples", "their producer runs again, to write their data: "+source.Shell(test.Producer.Command...))
	renewed, err := discover.Program{Test: test, Patience: box.Patience, State: t.State}.Reproduce(ctx, box, t.Driver)
	if err != nil {
		return fmt.Errorf("run the producer of the samples: %w; to use the samples as they are, delete the key producer, and write their data with --setup", err)
	}
	if !reflect.DeepEqual(renewed, test.Samples) {
		box.Say("samples", "the test sends the producer's new messages, because they differ from the saved ones")
	}
	test.Samples = renewed
	return nil
}
