package container

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"sync"

	"github.com/compose-spec/compose-go/v2/types"
	box "github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/internal/tempdir"
	known "github.com/mqlab/mqlab/sandbox/project"
)

// Images is the project of a plain command, whose databases may run in Compose. It reads the compose file only when
// a sandbox lacks a server or a login.
type Images struct {
	Provider *Provider
	Opener   *compose.Opener

	mu        sync.Mutex
	stack     *Stack // never started; nil until the file is read
	published map[string][]string
	holders   map[string]string // the ID of a container for each service
}

// At implements known.Project. It returns the services that publish the port, or that have the host's name.
func (im *Images) At(ctx context.Context, address string) (found []known.Service) {
	im.mu.Lock()
	defer im.mu.Unlock()
	im.read(ctx)
	host, port, _ := net.SplitHostPort(address) // no service has a socket
	for _, name := range slices.Sorted(maps.Keys(im.published)) {
		if name == host || slices.Contains(im.published[name], port) {
			found = append(found, im.stack.project.describe(name))
		}
	}
	return found
}

// read leaves the project empty if there is no Compose or no file.
func (im *Images) read(ctx context.Context) {
	if im.stack != nil {
		return
	}
	s, err := &Stack{name: "mqlab-images"}, error(nil)
	im.stack, im.published, im.holders = s, map[string][]string{}, map[string]string{}
	if s.tool, err = findCompose(ctx); err != nil || s.read(ctx, Service{}) != nil {
		return
	}
	for name := range s.project.services() {
		im.published[name] = publishedPorts(child(s.project.services(), name))
	}
	s.project.isolate(nil, imagePrefix(""))
}

func publishedPorts(service object) (ports []string) {
	for _, entry := range items(service["ports"]) {
		if long, isLong := entry.(object); isLong {
			ports = append(ports, fmt.Sprint(long["published"]))
			continue
		}
		short, _ := types.ParsePortConfig(fmt.Sprint(entry)) // Compose has checked it
		for _, p := range short {
			ports = append(ports, p.Published)
		}
	}
	return ports
}

// Root implements known.Project. An idle container holds the image, and shares this machine's processes and network.
func (im *Images) Root(ctx context.Context, s known.Service) (string, error) {
	im.mu.Lock()
	defer im.mu.Unlock()
	root, err := im.root(ctx, s.Name)
	if err != nil {
		return "", fmt.Errorf("the image of the service %s cannot serve instead: %w; --compose SERVICE tests your service "+
			"in its container, with the project's own databases", s.Name, err)
	}
	return root, nil
}

func (im *Images) root(ctx context.Context, service string) (_ string, err error) {
	if os.Geteuid() != 0 {
		return "", errors.New("only root can start a program from an image")
	}
	if im.stack.engine, err = im.Provider.anyEngine(ctx); err != nil {
		return "", err
	}
	e := im.stack.engine
	if im.holders[service] == "" {
		if im.holders[service], err = im.hold(ctx, service); err != nil {
			return "", err
		}
	}
	holder, err := e.cli.ContainerInspect(ctx, im.holders[service], client.ContainerInspectOptions{})
	if err != nil {
		return "", err
	}
	root := fmt.Sprintf("/proc/%d/root", holder.Container.State.Pid)
	ours, missing := os.Stat(tempdir.Parent())
	theirs, unshared := os.Stat(root + tempdir.Parent())
	if _, isContainer := os.Stat(root + holderMark); errors.Join(missing, unshared, isContainer) != nil || !os.SameFile(ours, theirs) {
		return "", errors.New("the engine does not share its files and its processes with mqlab")
	}
	return root, nil
}

// holderMark tells a holder's root from that of another process with the same number.
const holderMark = known.Scratch

func (im *Images) hold(ctx context.Context, service string) (id string, err error) {
	e := im.stack.engine
	im.stack.project.tested = service // a project always has that one
	image, err := im.stack.image(ctx, im.Opener, service)
	if err == nil {
		err = e.reaper.connect(ctx, im.Opener, e)
	}
	if err != nil {
		return "", err
	}
	return e.start(ctx, testcontainers.ContainerRequest{
		Image: image.ID, Entrypoint: []string{"/bin/sh", "-c", "while sleep 3600; do :; done"}, Labels: e.labels(im.Opener, "image"),
		HostConfigModifier: func(h *box.HostConfig) {
			h.PidMode, h.NetworkMode, h.CapDrop, h.ReadonlyRootfs = "host", "host", []string{"ALL"}, true
			h.Binds, h.Tmpfs = []string{tempdir.Parent() + ":" + tempdir.Parent()}, map[string]string{holderMark: ""}
		},
		ConfigModifier: func(c *box.Config) { c.Healthcheck = &box.HealthConfig{Test: []string{"NONE"}} },
	})
}

// Close removes the containers that hold the images.
func (im *Images) Close() (err error) {
	for _, id := range im.holders {
		if id != "" {
			err = errors.Join(err, im.stack.engine.remove(id))
		}
	}
	return err
}
