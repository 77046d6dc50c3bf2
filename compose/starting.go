package compose

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/process"
)

const (
	// StartTimeout limits a broker's start, which takes about 3 s on an idle machine and has taken
	// 100 s under load.
	StartTimeout = 3 * time.Minute
	// StopTimeout limits a graceful shutdown. The slowest broker needs 10 to 14 s.
	StopTimeout = 30 * time.Second
	// MaxLog is the number of bytes retained from a broker's log.
	MaxLog = 1 << 20
)

// Readiness checks that a broker is usable and returns its version.
type Readiness func(context.Context) (version string, err error)

// Await repeats the check until the check succeeds, the broker exits or bound elapses.
func (r Readiness) Await(ctx context.Context, bound time.Duration, died <-chan struct{}, log func() []byte) (version string, err error) {
	bounded, cancel := context.WithTimeout(ctx, bound)
	defer cancel()
	for start := time.Now(); ; {
		if version, err = r(bounded); err == nil {
			return version, nil
		}
		select {
		case <-died:
			said, why := log(), ""
			if portTaken(string(said)) { // RabbitMQ's later output pushes the bind error out of the last lines
				why = ": a port was already in use"
			}
			return "", fmt.Errorf("the broker exited during start-up%s; its last lines: %s", why, brokers.LastWords(said))
		case <-bounded.Done():
			late := fmt.Sprintf("the broker was not ready after %s", bound)
			if ctx.Err() != nil {
				late = context.Cause(ctx).Error()
			}
			return "", fmt.Errorf("%s: %w; its last lines: %s", late, err, brokers.LastWords(log()))
		case <-time.After(5*time.Millisecond + time.Since(start)/50): // back off, because checks slow down the start
		}
	}
}

// FreePorts returns n consecutive unused ports.
func FreePorts(n int) ([]int, error) { return process.FreePorts(n) }

// Exists reports whether a file or folder exists.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
