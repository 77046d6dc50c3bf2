//go:build linux && (amd64 || arm64)

package servicetest

import (
	"context"
	"net"
	"slices"
	"testing"
	"time"
)

// delegated runs a test's engine behind a pipe, as in a container.
func delegated(t *testing.T, test *Test) *judged {
	t.Helper()
	test.Enter = func(ctx context.Context) (*Entered, error) {
		host, guest := net.Pipe()
		served := make(chan error, 1)
		go func() {
			served <- Serve(ctx, guest, test.Lab.Scenario.Test.Command, func(inside *Test) error {
				inside.Driver, inside.Protocol, inside.State = test.Driver, test.Protocol, test.State
				inside.Broker, inside.NewBroker = test.Broker, test.NewBroker
				return nil
			})
		}()
		return &Entered{ReadWriteCloser: host, Explain: func(err error) error { return err }, Leave: func() {
			succeed(t, host.Close())
			<-served //nolint:errcheck // the host has got the result or the failure
		}}, nil
	}
	return judgeResult(t, need(test.delegate(t.Context()))(t))
}

func TestChoicesReachTheContainer(t *testing.T) {
	t.Parallel()
	test := newTest(t, "appends")
	test.Setup.Choice.FailFast, test.Setup.Choice.Budget = true, time.Hour
	test.Failed, test.Began = []string{"before the ack"}, time.Now()
	if got := delegated(t, test).expect(t, notSafe).tried(); !slices.Equal(got[:1], test.Failed) {
		t.Errorf("the faults are %q, want %q", got, test.Failed)
	}
}
