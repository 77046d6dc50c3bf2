package container

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"
	"sync"
	"time"

	box "github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/network"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/wait"

	"github.com/mqlab/mqlab/compose"
)

// reaper is a container that removes this process's containers when its connection to this
// process closes. The image is testcontainers' Ryuk or the compatible compose/reaper. mqlab
// starts the reaper as an ordinary container. The library's own start allows no other image,
// publishes the port on all interfaces, and cannot spare a broker that --keep leaves running.
type reaper struct {
	disabled, privileged bool

	mu   sync.Mutex
	id   string
	conn net.Conn
}

// envReaper overrides the reaper's image.
const envReaper = "MQLAB_IMAGE_RYUK"

const (
	reaperPoll = 20 * time.Millisecond
	reaperPort = "8080/tcp"
	// reaperTimeout limits the reaper's start, which normally takes half a second.
	reaperTimeout = 30 * time.Second
	// Ryuk's defaults, 60 s and 10 s, would delay the clean-up.
	reaperFirst, reaperAgain = "10s", "5s"
)

// connect starts the reaper, once.
func (r *reaper) connect(ctx context.Context, o *compose.Opener, e *engine) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.id != "" {
		return nil
	}
	if err := errors.Join(e.sweep(ctx, o), e.own(o)); err != nil {
		return err
	}
	if far := local(e.cli.DaemonHost()) != nil; far && !r.disabled { // the reaper's port would be out of reach
		o.Say("no reaper runs on another machine's engine: if mqlab is killed, its containers remain until the next run")
		r.id = "none"
		return nil
	}
	if r.disabled {
		o.Say("the reaper is disabled (TESTCONTAINERS_RYUK_DISABLED): if mqlab is killed, its containers remain until the next run that uses containers")
		r.id = "none"
		return nil
	}
	if err := r.start(ctx, o, e); err != nil {
		return errors.Join(fmt.Errorf("start the reaper: %w%s", err, insideHelp()), r.end(e))
	}
	return nil
}

func (r *reaper) start(ctx context.Context, o *compose.Opener, e *engine) error {
	host, err := publishedAt()
	if err != nil {
		return err
	}
	ref := os.Getenv(envReaper)
	if ref == "" {
		ref = testcontainers.ReaperDefaultImage //nolint:staticcheck // the only public name of this constant
	}
	if _, err := e.image(ctx, o, envReaper, e.prefixed(ref)); err != nil {
		return err
	}
	labels := e.labels(o, "reaper")
	delete(labels, labelSession) // otherwise the reaper would remove itself
	socket := e.socket(ctx)
	r.id, err = e.start(ctx, testcontainers.ContainerRequest{Image: ref, Labels: labels, ExposedPorts: []string{reaperPort},
		Env: map[string]string{"RYUK_CONNECTION_TIMEOUT": reaperFirst, "RYUK_RECONNECTION_TIMEOUT": reaperAgain},
		HostConfigModifier: func(h *box.HostConfig) {
			h.AutoRemove, h.Privileged, h.Binds = true, r.privileged, []string{socket + ":" + usualSocket}
			h.SecurityOpt = []string{"label=disable"} // SELinux keeps containers from the engine's socket
			h.PortBindings = network.PortMap{network.MustParsePort(reaperPort): {{HostIP: netip.MustParseAddr(host)}}}
		},
		WaitingFor: wait.ForAll(wait.ForMappedPort(reaperPort).WithPollInterval(reaperPoll), r.registered(host, e.session)).WithDeadline(reaperTimeout),
	})
	return err
}

const usualSocket = "/var/run/docker.sock"

// socket returns the path of the engine's socket on the engine's host. An engine in a virtual
// machine does not have the client's path.
func (e *engine) socket(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, quickTimeout)
	defer cancel()
	path, isPath := strings.CutPrefix(e.cli.DaemonHost(), "unix://")
	found, _ := e.cli.Info(ctx, client.InfoOptions{})      // the next request reports an engine that has gone
	kernel, _ := os.ReadFile("/proc/sys/kernel/osrelease") // only Linux has the file
	inMachine := found.Info.KernelVersion != strings.TrimSpace(string(kernel))
	if !isPath || inMachine || found.Info.OperatingSystem == "Docker Desktop" {
		path = usualSocket
	}
	return cmp.Or(os.Getenv("TESTCONTAINERS_DOCKER_SOCKET_OVERRIDE"), path)
}

// registered waits until the reaper has accepted the label filter.
func (r *reaper) registered(host, session string) wait.Strategy {
	return wait.ForNop(func(ctx context.Context, c wait.StrategyTarget) error {
		port, err := c.MappedPort(ctx, reaperPort)
		for err == nil && r.handshake(ctx, net.JoinHostPort(host, port.Port()), session) != nil {
			select {
			case <-ctx.Done():
				return fmt.Errorf("the container does not answer on port %s (%s names another image)", port.Port(), envReaper)
			case <-time.After(reaperPoll):
			}
		}
		return err
	})
}

func (r *reaper) handshake(ctx context.Context, at, session string) error {
	var d net.Dialer
	c, err := d.DialContext(ctx, "tcp", at)
	if err != nil {
		return err
	}
	if err = c.SetDeadline(time.Now().Add(5 * time.Second)); err == nil {
		_, err = fmt.Fprintf(c, "label=%s=%s\n", labelSession, session)
	}
	if err == nil {
		var answer string
		if answer, err = bufio.NewReader(c).ReadString('\n'); err == nil && answer != "ACK\n" {
			err = fmt.Errorf("unexpected answer %q", answer)
		}
	}
	if err != nil {
		return errors.Join(err, c.Close())
	}
	r.conn = c // stays open until this process ends
	return nil
}

// close removes the reaper without triggering a clean-up.
func (r *reaper) close(e *engine) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.end(e)
}

func (r *reaper) end(e *engine) error {
	id, conn := r.id, r.conn
	r.id, r.conn = "", nil
	if id == "" || id == "none" {
		return nil
	}
	err := e.remove(id) // closing the connection first would trigger a clean-up
	if conn != nil {
		err = errors.Join(err, conn.Close())
	}
	return err
}
