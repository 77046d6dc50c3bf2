// Package container starts brokers in containers. A reaper container removes them if mqlab is
// killed.
//
// # Limits
//
//   - The engine needs a unix:// or tcp:// address, and a broker's container must publish its ports on this machine.
//   - A remote engine runs no reaper, so the next test removes the leftovers of a killed mqlab.
package container

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/client"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
)

// quickTimeout limits engine calls that should return at once, such as the first ping.
const quickTimeout = 5 * time.Second

// imageVariable returns the environment variable that overrides a product's image.
func imageVariable(product string) string { return "MQLAB_IMAGE_" + strings.ToUpper(product) }

// published holds the host and ports of a broker. mqlab chooses the ports instead of the
// engine, because the broker must know its advertised port, and the port must survive a
// restart.
type published struct {
	host  string
	ports []int
}

func publish() (at published, err error) {
	if at.host, err = publishedAt(); err != nil {
		return at, err
	}
	ports, err := compose.FreePorts(4)
	if err != nil {
		return at, err
	}
	at.ports = []int{ports[0], ports[3]} // inside the container, a broker may also bind the neighbouring ports
	return at, nil
}

// variables returns the values for the placeholders in compose.yml.
func (at published) variables() variables {
	second := strconv.Itoa(at.ports[1])
	return variables{"MQLAB_HOST": at.host, "MQLAB_PORT": strconv.Itoa(at.ports[0]), "MQLAB_ADMIN_PORT": second, "MQLAB_BROKER_PORT": second}
}

// envHost is testcontainers' variable for the host of published ports.
const envHost = "TESTCONTAINERS_HOST_OVERRIDE"

// publishedAt returns the IP address on which ports are published.
func publishedAt() (string, error) {
	host := os.Getenv(envHost)
	if host == "" || host == "localhost" {
		return "127.0.0.1", nil
	}
	a, err := netip.ParseAddr(host)
	usable := err == nil && a.Is4() && !a.IsUnspecified() && !a.IsMulticast()
	if !usable {
		return "", fmt.Errorf("%s is %q: want the IPv4 address at which mqlab can reach the engine's ports", envHost, host)
	}
	return host, nil
}

// insideHelp returns a hint if mqlab itself runs in a container, where the engine's ports may
// be unreachable.
func insideHelp() string {
	if os.Getenv(envHost) == "" && compose.Exists("/.dockerenv") {
		return fmt.Sprintf(" (mqlab runs in a container: if the engine does not, set %s to the address of the engine's ports, often the gateway)", envHost)
	}
	return ""
}

// Missing returns an error if the engine or the image is unavailable.
func (p *Provider) Missing(ctx context.Context, o *compose.Opener, product string) error {
	e, err := p.engine(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", compose.ErrMissing, err)
	}
	c, err := composeOf(o.Product(product), variables{})
	if err != nil {
		return err
	}
	ref := e.prefixed(c.Image)
	if _, err := e.inspectImage(ctx, ref); errdefs.IsNotFound(err) {
		return fmt.Errorf("%w: %w: %s (mqlab broker install %s --broker container pulls the image; without a registry: scripts/images.sh)", compose.ErrMissing, compose.ErrNotPulled, ref, product)
	} else if err != nil {
		return fmt.Errorf("%w: look for the image %s: %w", compose.ErrMissing, ref, err)
	}
	return nil
}

// Start starts a broker in a new container.
func (p *Provider) Start(ctx context.Context, o *compose.Opener, d brokers.Driver) (compose.Running, error) {
	e, err := p.engine(ctx)
	if err != nil {
		return nil, fmt.Errorf("start %s in a container: %w", d.Name(), err)
	}
	b, err := e.run(ctx, o, d)
	if err == nil {
		return b, nil
	}
	help := ""
	if full(err) && !strings.Contains(err.Error(), spaceHelp) { // a pull error already includes the hint
		help = spaceHelp
	}
	return nil, fmt.Errorf("start %s in a container: %w%s", d.Name(), err, help)
}

// Install pulls the product's image unless the engine already has it.
func (p *Provider) Install(ctx context.Context, o *compose.Opener, product string) error {
	e, err := p.engine(ctx)
	if err != nil {
		return fmt.Errorf("pull the image of %s: %w", product, err)
	}
	c, err := composeOf(o.Product(product), variables{})
	if err != nil {
		return err
	}
	got, err := e.image(ctx, o, imageVariable(product), e.prefixed(c.Image))
	if err != nil {
		return err
	}
	o.Say(fmt.Sprintf("the engine has %s: %s", e.prefixed(c.Image), got))
	return nil
}

// run starts a container and waits until its broker delivers a test message.
func (e *engine) run(ctx context.Context, o *compose.Opener, d brokers.Driver) (*broker, error) {
	p := o.Product(d.Name())
	where, err := publish()
	if err != nil {
		return nil, err
	}
	c, err := composeOf(p, where.variables())
	if err != nil {
		return nil, err
	}
	at, err := brokers.ParseAddress(p.Address(where.host, where.ports))
	if err != nil {
		return nil, err
	}
	image, err := e.image(ctx, o, imageVariable(d.Name()), e.prefixed(c.Image))
	if err != nil {
		return nil, err
	}
	if err := e.reaper.connect(ctx, o, e); err != nil {
		return nil, err
	}
	b := &broker{engine: e, died: make(chan struct{})}
	b.origin = brokers.Origin{Product: d.Name(), Provider: compose.Container, Image: image, Address: at}
	b.ready = func(ctx context.Context) (string, error) {
		if p.Nudge != nil && where.host == "127.0.0.1" {
			if err := p.Nudge(ctx, where.ports); err != nil {
				return "", err
			}
		}
		return brokers.Try(ctx, d, at)
	}
	request, err := c.request(p.Files)
	if err != nil {
		return nil, err
	}
	request.Labels = e.labels(o, p.Name)
	if b.id, err = e.start(ctx, request); err != nil {
		return nil, err
	}
	b.watch()
	if b.origin.Version, err = b.awaitReady(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("%w%s", err, insideHelp()), b.Release())
	}
	return b, nil
}

// remove kills a container and deletes it with its anonymous volumes. A missing container is
// not an error.
func (e *engine) remove(id string) error {
	err := e.call(context.Background(), func(ctx context.Context) error {
		_, err := e.cli.ContainerRemove(ctx, id, client.ContainerRemoveOptions{Force: true, RemoveVolumes: true})
		if errdefs.IsConflict(err) { // a removal is already in progress
			r := e.cli.ContainerWait(ctx, id, client.ContainerWaitOptions{Condition: "removed"})
			select {
			case <-r.Result:
				return nil
			case err = <-r.Error:
			}
		}
		return err
	})
	if err != nil && !errdefs.IsNotFound(err) {
		return fmt.Errorf("remove the container %.12s: %w", id, err)
	}
	return nil
}

// log returns the container's log, or the error text if the log is unreadable.
func (e *engine) log(id string) []byte {
	ctx, cancel := context.WithTimeout(context.Background(), quickTimeout)
	defer cancel()
	b, err := e.logs(ctx, id)
	if err != nil {
		return []byte(err.Error())
	}
	return b
}

// logs returns the tail of a container's stdout and stderr, interleaved.
func (e *engine) logs(ctx context.Context, id string) ([]byte, error) {
	r, err := e.cli.ContainerLogs(ctx, id, client.ContainerLogsOptions{ShowStdout: true, ShowStderr: true, Tail: "10000"})
	if err != nil {
		return nil, fmt.Errorf("read the log of the container %.12s: %w", id, err)
	}
	defer r.Close() //nolint:errcheck // read-only
	b, err := joinStreams(r)
	return b[max(0, len(b)-compose.MaxLog):], err
}
