package container

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
)

// broker controls a broker that runs in a container.
type broker struct {
	engine *engine
	id     string
	origin brokers.Origin
	ready  compose.Readiness

	acting   sync.Mutex
	died     chan struct{}
	once     sync.Once // closes died
	unwait   func()    // stops the watcher; nil while a lab has stopped the broker
	detached []string  // the networks from which the container is disconnected
	last     []byte    // the log, saved before the container was removed
	gone     bool
}

// Origin describes the broker and its provider.
func (b *broker) Origin() brokers.Origin { return b.origin }

// Died returns a channel that is closed when the container exits unexpectedly or is released.
func (b *broker) Died() <-chan struct{} { return b.died }

// Log returns the tail of the broker's output.
func (b *broker) Log() []byte {
	b.acting.Lock()
	defer b.acting.Unlock()
	return b.log()
}

func (b *broker) log() []byte {
	if b.gone {
		return b.last
	}
	return b.engine.log(b.id)
}

// joinStreams decodes the engine's multiplexed log into plain text.
func joinStreams(r io.Reader) ([]byte, error) {
	var b bytes.Buffer
	_, err := stdcopy.StdCopy(&b, &b, r)
	return b.Bytes(), err
}

// watch closes died if the container exits before unwait is called.
func (b *broker) watch() {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { // ends with unwait or with the container
		defer close(done)
		// ContainerWait itself blocks on a hung engine, so the call belongs in the goroutine.
		r := b.engine.cli.ContainerWait(ctx, b.id, client.ContainerWaitOptions{Condition: "not-running"})
		select {
		case <-r.Result:
		case <-r.Error: //nolint:errcheck // if the engine has died, so has the broker
		}
		if ctx.Err() == nil {
			b.once.Do(func() { close(b.died) })
		}
	}()
	b.unwait = func() {
		cancel()
		<-done
	}
}

func (b *broker) unwatch() {
	if b.unwait != nil {
		b.unwait()
	}
	b.unwait = nil
}

func (b *broker) awaitReady(ctx context.Context) (version string, err error) {
	return b.ready.Await(ctx, compose.StartTimeout, b.died, b.log)
}

// Act performs an action on the container and waits for completion. A start is complete when
// the broker delivers a test message.
func (b *broker) Act(ctx context.Context, a brokers.Act) error {
	b.acting.Lock()
	defer b.acting.Unlock()
	if err := b.act(ctx, a); err != nil {
		return fmt.Errorf("%s the broker: %w", a, err)
	}
	return nil
}

func (b *broker) act(ctx context.Context, a brokers.Act) (err error) {
	if down := b.unwait == nil; down != (a == brokers.Start) {
		return fmt.Errorf("the container is %s", map[bool]string{true: "not running", false: "already running"}[down])
	}
	if detached := len(b.detached) > 0; detached != (a == brokers.Connect) {
		return fmt.Errorf("the container is %s the network", map[bool]string{true: "off", false: "on"}[detached])
	}
	cli := b.engine.cli
	switch a {
	case brokers.Pause:
		for {
			_, err = cli.ContainerPause(ctx, b.id, client.ContainerPauseOptions{})
			// With cgroup v1, runc may give up freezing a busy container and leave it running.
			retry := err != nil && ctx.Err() == nil && strings.Contains(err.Error(), "unable to freeze")
			if !retry {
				return err
			}
		}
	case brokers.Resume:
		_, err = cli.ContainerUnpause(ctx, b.id, client.ContainerUnpauseOptions{})
	case brokers.Disconnect:
		return b.disconnect(ctx)
	case brokers.Connect:
		return b.connect(ctx)
	case brokers.Kill:
		return b.end(ctx, 0)
	case brokers.Stop:
		return b.end(ctx, compose.StopTimeout)
	case brokers.Restart:
		if err := b.end(ctx, compose.StopTimeout); err != nil {
			return err
		}
		return b.again(ctx)
	case brokers.Start:
		return b.again(ctx)
	default:
		return errors.New("containers do not support this action")
	}
	return err
}

// disconnect detaches the container from its networks. The engine then closes the published
// ports and their connections.
func (b *broker) disconnect(ctx context.Context) error {
	c, err := b.engine.cli.ContainerInspect(ctx, b.id, client.ContainerInspectOptions{})
	if err != nil {
		return err
	}
	for name := range c.Container.NetworkSettings.Networks {
		if _, err := b.engine.cli.NetworkDisconnect(ctx, name, client.NetworkDisconnectOptions{Container: b.id, Force: true}); err != nil {
			return err
		}
		b.detached = append(b.detached, name)
	}
	return nil
}

// connect reattaches the container and checks that its ports are unchanged, because the
// broker's advertised address is fixed.
func (b *broker) connect(ctx context.Context) error {
	for len(b.detached) > 0 {
		if _, err := b.engine.cli.NetworkConnect(ctx, b.detached[0], client.NetworkConnectOptions{Container: b.id}); err != nil {
			return err
		}
		b.detached = b.detached[1:]
	}
	c, err := b.engine.cli.ContainerInspect(ctx, b.id, client.ContainerInspectOptions{})
	if err != nil {
		return err
	}
	for inside, want := range c.Container.HostConfig.PortBindings {
		if got := c.Container.NetworkSettings.Ports[inside]; !slices.Equal(got, want) {
			return fmt.Errorf("the published port %s moved from %v to %v", inside, want, got)
		}
	}
	_, err = b.awaitReady(ctx)
	return err
}

func (b *broker) again(ctx context.Context) error {
	if _, err := b.engine.cli.ContainerStart(ctx, b.id, client.ContainerStartOptions{}); err != nil {
		return err
	}
	b.watch()
	_, err := b.awaitReady(ctx)
	return err
}

// end stops the container after a grace period; zero kills it at once. A
// requested exit does not close died.
func (b *broker) end(ctx context.Context, grace time.Duration) error {
	select {
	case <-b.died:
		return fmt.Errorf("the container has exited; its last lines: %s", brokers.LastWords(b.log()))
	default:
	}
	b.unwatch()
	ended := b.engine.cli.ContainerWait(ctx, b.id, client.ContainerWaitOptions{Condition: "not-running"})
	var err error
	if grace == 0 {
		_, err = b.engine.cli.ContainerKill(ctx, b.id, client.ContainerKillOptions{Signal: "SIGKILL"})
	} else {
		seconds := int(grace.Seconds())
		_, err = b.engine.cli.ContainerStop(ctx, b.id, client.ContainerStopOptions{Timeout: &seconds})
	}
	if err != nil {
		return err
	}
	select {
	case <-ended.Result:
		return nil
	case err := <-ended.Error:
		return err
	}
}

// Release removes the container and waits for the removal.
func (b *broker) Release() error {
	b.acting.Lock()
	defer b.acting.Unlock()
	if b.gone {
		return nil
	}
	b.unwatch()
	b.last = b.log()
	b.gone = true
	b.once.Do(func() { close(b.died) })
	return b.engine.remove(b.id)
}

// Record returns the data that identifies a kept container.
func (b *broker) Record() compose.Kept {
	return compose.Kept{Container: b.id, Engine: b.engine.cli.DaemonHost(), Image: b.origin.Image}
}

// Keep leaves the container running by removing the reaper. The lock file stays, so that a
// later sweep removes the container if its record is deleted.
func (b *broker) Keep() error {
	b.unwatch()
	err := errors.Join(b.engine.reaper.close(b.engine), b.engine.lock.Close())
	b.engine.lock = nil
	return err
}
