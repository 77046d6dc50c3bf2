package blame

import (
	"testing"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestAReconnectionDoesNotCureACancelledConsumer(t *testing.T) {
	t.Parallel()
	familyOf := func(kind *fault.Kind) string {
		return (&inquiry{finding: &evidence.Finding{Cause: "not-consuming"}, trial: new(history.Trial), kind: kind}).family()
	}
	if shutdown := familyOf(fault.BrokerShutdown); familyOf(fault.Cancel) == shutdown || familyOf(fault.RestartBroker) != shutdown {
		t.Error("only a cancellation must have a family of its own")
	}
}
