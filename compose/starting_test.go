package compose

import (
	"context"
	"errors"
	"testing"
)

func TestAnInterruptIsNotBlamedOnTheBroker(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	notReady := Readiness(func(context.Context) (string, error) { return "", errors.New("connection refused") })
	if _, err := notReady.Await(ctx, StartTimeout, nil, func() []byte { return nil }); !errors.Is(err, context.Canceled) {
		t.Errorf("the error is %v", err)
	}
}
