package container

import (
	"bufio"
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

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
)

// reaper is a container that removes this process's containers when its connection to this
// process closes. The image is testcontainers' Ryuk or the compatible compose/reaper. mqlab
// starts the reaper directly, because testcontainers allows no other image and shares its
// reaper among all processes of a shell.
type reaper struct {
	disabled, privileged bool

	mu   sync.Mutex
	id   string
	conn net.Conn
}

// envReaper overrides the reaper's image.
const envReaper = "MQLAB_IMAGE_RYUK"

const (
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
	ref = e.prefixed(ref)
	if _, err := e.image(ctx, o, envReaper, ref); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, reaperTimeout)
	defer cancel()
	labels := e.labels(o, "reaper")
	delete(labels, labelSession) // otherwise the reaper would remove itself
	port := network.MustParsePort(reaperPort)
	lasting := context.WithoutCancel(ctx) // a cancelled request would leak the container
	opts := client.ContainerCreateOptions{
		Config: &box.Config{Image: ref, Labels: labels, ExposedPorts: network.PortSet{port: {}},
			Env: []string{"RYUK_CONNECTION_TIMEOUT=" + reaperFirst, "RYUK_RECONNECTION_TIMEOUT=" + reaperAgain}},
		HostConfig: &box.HostConfig{AutoRemove: true, Privileged: r.privileged, Binds: []string{e.socket() + ":/var/run/docker.sock"},
			PortBindings: network.PortMap{port: {{HostIP: netip.MustParseAddr(host)}}}},
	}
	if err := e.call(lasting, func(ctx context.Context) error {
		created, err := e.cli.ContainerCreate(ctx, opts)
		r.id = created.ID
		return err
	}); err != nil {
		return err
	}
	if err := e.call(lasting, func(ctx context.Context) error {
		_, err := e.cli.ContainerStart(ctx, r.id, client.ContainerStartOptions{})
		return err
	}); err != nil {
		return err
	}
	return r.register(ctx, e, host, port)
}

// socket returns the path of the engine's socket on the engine's host.
func (e *engine) socket() string {
	if s := os.Getenv("TESTCONTAINERS_DOCKER_SOCKET_OVERRIDE"); s != "" {
		return s
	}
	if s, ok := strings.CutPrefix(e.cli.DaemonHost(), "unix://"); ok {
		return s
	}
	return "/var/run/docker.sock"
}

// register sends the label filter to the reaper, retrying until the reaper listens.
func (r *reaper) register(ctx context.Context, e *engine, host string, port network.Port) error {
	found, err := e.cli.ContainerInspect(ctx, r.id, client.ContainerInspectOptions{})
	if err != nil {
		return err
	}
	bound := found.Container.NetworkSettings.Ports[port]
	if len(bound) == 0 {
		return fmt.Errorf("the container has no published port; its last lines: %s", brokers.LastWords(e.log(r.id)))
	}
	var last error
	for {
		if last = r.handshake(ctx, net.JoinHostPort(host, bound[0].HostPort), e.session); last == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the container does not answer on port %s (%s names another image): %w; its last lines: %s", bound[0].HostPort, envReaper, last, brokers.LastWords(e.log(r.id)))
		case <-time.After(20 * time.Millisecond):
		}
	}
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
