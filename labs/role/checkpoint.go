package role

import (
	"context"
	"errors"
	"os"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// errInjected is the handler error that a scenario's fail fault causes.
var errInjected = errors.New("injected failure")

// reach reports a checkpoint to the runner and blocks until the runner decides. If the
// decision is to halt, crash writes the role's last log line.
func (r *role) reach(ctx context.Context, cp gate.Checkpoint, message, key string, crash func()) error {
	decision, err := r.decide(ctx, cp, message, key)
	switch {
	case err != nil:
		return err
	case decision == gate.Halt:
		crash()
		r.o.Exit(ExitHalt) // no defer runs, no connection is closed
	case decision == gate.Fail:
		return errInjected
	}
	return nil
}

// decide waits at a checkpoint for the runner's decision.
func (r *role) decide(ctx context.Context, cp gate.Checkpoint, message, key string) (gate.Decision, error) {
	if !r.gate.Stops(cp) {
		return gate.Pass, nil
	}
	a := r.gate.Next(cp, message, key)
	token := scenario.Token(r.step.Name, os.Getpid(), a)
	r.log.gate("waiting", string(cp), message, token)
	decision, err := r.gate.Wait(ctx, a)
	if err != nil {
		return "", err
	}
	r.log.gate("released", string(cp), message, token)
	return decision, nil
}
