// Package program runs the steps of a lab that involve a user's program: a consumer with
// `command`, a producer with `send`, and a probe with `inspect`. Released labs use these steps, so
// the package stays, but new features belong in the engine of `mqlab test`.
package program

import (
	"context"
	"io"
	"strconv"
	"sync/atomic"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
)

// Role is a role's process, as far as a step with a program needs the process.
type Role struct {
	Lab         *scenario.Lab
	Step        scenario.Step
	Run         string // the run ID
	Folder      string // the folder of the active run
	Driver      brokers.Driver
	Address     brokers.Address
	Destination brokers.Destination
	Protocol    func(product string) *wire.Protocol // returns nil for a product without a proxy

	Gate *gate.Client
	// Decide waits at a checkpoint for the runner's decision.
	Decide func(ctx context.Context, at gate.Checkpoint, message, key string) (gate.Decision, error)
	// Connected is closed once the step has a connection that the runner may cut.
	Connected chan<- struct{}

	Log  func(status string, pairs ...scenario.Pair) // writes a structured log line
	Err  io.Writer                                   // receives the program's output
	Exit func(code int)

	group atomic.Int64 // the program's process group, or 0
}

func number(key string, n int64) scenario.Pair {
	return scenario.Pair{Key: key, Value: strconv.FormatInt(n, 10)}
}
