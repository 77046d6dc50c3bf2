package container_test

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

// frozenEngine is a proxy for the real engine that can stop forwarding.
type frozenEngine struct {
	engine string // the real engine's socket
	ice    chan struct{}
	once   sync.Once
}

// newFrozen starts the proxy and returns its DOCKER_HOST value.
func newFrozen(t *testing.T) (e *frozenEngine, host string) {
	t.Helper()
	engine, ok := strings.CutPrefix(os.Getenv("DOCKER_HOST"), "unix://")
	if !ok {
		engine = "/var/run/docker.sock"
	}
	e = &frozenEngine{engine: engine, ice: make(chan struct{})}
	l, host := listenOn(t)
	var all sync.WaitGroup
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(func() {
		cancel()
		l.Close() //nolint:errcheck // test clean-up
		all.Wait()
	})
	all.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			all.Go(func() { e.pass(ctx, c) })
		}
	})
	return e, host
}

// freeze stops forwarding permanently.
func (e *frozenEngine) freeze() { e.once.Do(func() { close(e.ice) }) }

// pass forwards data in both directions until the connections close.
func (e *frozenEngine) pass(ctx context.Context, c net.Conn) {
	var d net.Dialer
	up, err := d.DialContext(ctx, "unix", e.engine)
	if err != nil {
		c.Close() //nolint:errcheck // there is nothing to pass on
		return
	}
	stop := context.AfterFunc(ctx, func() {
		c.Close()  //nolint:errcheck // closing interrupts the copy
		up.Close() //nolint:errcheck // as above
	})
	defer stop()
	var both sync.WaitGroup
	for _, way := range [][2]net.Conn{{up, c}, {c, up}} {
		both.Go(func() {
			io.Copy(&cold{ctx, e, way[0]}, way[1])                //nolint:errcheck // an error just ends the forwarding
			way[0].(interface{ CloseWrite() error }).CloseWrite() //nolint:errcheck,forcetypeassert // as above
		})
	}
	both.Wait()
	c.Close()  //nolint:errcheck // forwarding is complete
	up.Close() //nolint:errcheck // as above
}

// cold is a writer that blocks once the engine is frozen.
type cold struct {
	ctx context.Context
	e   *frozenEngine
	w   io.Writer
}

func (c *cold) Write(b []byte) (int, error) {
	select {
	case <-c.e.ice:
		<-c.ctx.Done()
		return 0, errors.New("frozen")
	default:
		return c.w.Write(b)
	}
}

// If the engine hangs, the running lab completes, and mqlab reports the failed removal and
// exits in bounded time. The reaper removes the containers.
func TestRealEngineFreezes(t *testing.T) {
	t.Parallel()
	withEngine(t)
	e, host := newFrozen(t)
	m := clitest.New(t)
	p, out := m.With(t, "DOCKER_HOST="+host, "TESTCONTAINERS_DOCKER_SOCKET_OVERRIDE="+e.engine).Start("run", "kafka/basic", "--broker", "container")
	clitest.Within(t, 3*time.Minute, "a lab runs", func() bool {
		runs, err := filepath.Glob(m.Dir + "/runs/kafka/*/*")
		return err == nil && len(runs) > 0
	})
	e.freeze()
	ended := make(chan error, 1)
	go func() { ended <- p.Wait() }() // ends with mqlab
	select {
	case <-ended: //nolint:errcheck // the exit code is checked below
	case <-time.After(2 * time.Minute):
		kill(t, p)
		t.Fatal("mqlab waits for the engine for ever")
	}
	if code := p.ProcessState.ExitCode(); code != 0 || !strings.Contains(out.String(), "kafka/basic  broker: container ") || !strings.Contains(out.String(), "mqlab: remove the container ") {
		t.Errorf("exit %d\n%s", code, out)
	}
	clitest.Within(t, reaped, "everything is gone", func() bool { return engineObjects(m) == "" })
}
