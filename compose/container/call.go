package container

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// callTimeout limits an engine call, allowing for a busy machine.
const callTimeout = 60 * time.Second

// call runs an engine request with a timeout. After the first timeout, later calls get a
// shorter limit, because clean-up may need many calls.
func (e *engine) call(ctx context.Context, request func(context.Context) error) error {
	bound := callTimeout
	if e.stuck.Load() {
		bound = quickTimeout
	}
	call, cancel := context.WithTimeout(ctx, bound)
	defer cancel()
	err := request(call)
	timedOut := call.Err() != nil && ctx.Err() == nil
	if err != nil && timedOut {
		e.stuck.Store(true)
		return fmt.Errorf("the container engine at %s has not answered for %v: %w", e.cli.DaemonHost(), bound, call.Err())
	}
	return err
}

// spaceHelp is the hint for an engine whose disk is full.
const spaceHelp = " (docker system df shows the engine's disk usage)"

// full reports whether the engine ran out of disk space. The API returns this error only as
// text.
func full(err error) bool { return strings.Contains(err.Error(), "no space left on device") }
