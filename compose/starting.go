package compose

import (
	"context"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

const (
	// StartTimeout bounds one start; an idle machine needs about three seconds, a busy
	// one was seen to need a hundred.
	StartTimeout = 3 * time.Minute
	// StopTimeout is what a broker gets for its own orderly end; the slowest one
	// needs ten to fourteen seconds.
	StopTimeout = 30 * time.Second
	// MaxLog bounds what is kept of a broker's log, in bytes.
	MaxLog = 1 << 20
)

// Readiness asks whether a message goes through, and for the version.
type Readiness func(context.Context) (version string, err error)

// Await asks, bounded, until a message goes through or the broker has ended.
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
			if portTaken(string(said)) { // what RabbitMQ says after that is longer than the last lines
				why = ": a port was already in use"
			}
			return "", fmt.Errorf("the broker ended while it was starting%s; its last lines: %s", why, brokers.LastWords(said))
		case <-bounded.Done():
			late := fmt.Sprintf("it was not ready after %s", bound)
			if ctx.Err() != nil {
				late = context.Cause(ctx).Error()
			}
			return "", fmt.Errorf("%s: %w; its last lines: %s", late, err, brokers.LastWords(log()))
		case <-time.After(5*time.Millisecond + time.Since(start)/50): // each question takes time from the broker
		}
	}
}

// FreePorts finds ports of 127.0.0.1 that nobody listens on now.
func FreePorts(n int) ([]int, error) {
	var ports []int
	for range n {
		ln, err := net.Listen("tcp", "127.0.0.1:0") //nolint:noctx // it does not wait
		if err != nil {
			return nil, fmt.Errorf("find a free port: %w", err)
		}
		defer ln.Close() //nolint:errcheck // held only so that the ports differ
		ports = append(ports, ln.Addr().(*net.TCPAddr).Port)
	}
	return ports, nil
}

// Exists reports whether a path leads to something.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
