package container

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path"
	"strconv"

	"github.com/compose-spec/compose-go/v2/format"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/goccy/go-yaml"
	box "github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/network"
	"github.com/testcontainers/testcontainers-go"

	"github.com/mqlab/mqlab/compose"
)

// composeFile defines a broker's container, both for docker-compose and for the provider.
const composeFile = "compose.yml"

// service is the supported subset of a compose.yml service. Other keys are errors. Do not import
// compose-go's loader: it compiles JSON schemas at the start of every mqlab process.
type service struct {
	Image       string            `yaml:"image"`
	Entrypoint  []string          `yaml:"entrypoint"`
	Command     []string          `yaml:"command"`
	Environment map[string]string `yaml:"environment"`
	Volumes     []string          `yaml:"volumes"`     // ./FILE:PATH:ro
	Ports       []string          `yaml:"ports"`       // ADDRESS:PORT:PORT
	Healthcheck any               `yaml:"healthcheck"` // for docker-compose only: each check starts a process, and mqlab probes the broker directly
}

// variables are the values of ${NAME:-default}; others come from the environment.
type variables map[string]string

// expand decodes a YAML string and replaces its variables.
func (v variables) expand(text *string, encoded []byte) (err error) {
	if err = yaml.Unmarshal(encoded, text); err == nil {
		*text, err = template.Substitute(*text, func(name string) (string, bool) { return cmp.Or(v[name], os.Getenv(name)), true })
	}
	return err
}

// composeOf reads a product's compose.yml.
func composeOf(p compose.Product, v variables) (*service, error) {
	b, err := fs.ReadFile(p.Files, composeFile)
	if err != nil {
		return nil, fmt.Errorf("%w for %s in a container", compose.ErrMissing, p.Name)
	}
	var f struct {
		Version  string             `yaml:"version"`
		Services map[string]service `yaml:"services"`
	}
	if err := yaml.UnmarshalWithOptions(b, &f, yaml.Strict(), yaml.CustomUnmarshaler(v.expand)); err != nil {
		return nil, fmt.Errorf("read %s/%s: %w", p.Name, composeFile, err)
	}
	s, ok := f.Services[p.Name]
	if !ok {
		return nil, fmt.Errorf("read %s/%s: no service is named %s", p.Name, composeFile, p.Name)
	}
	return &s, nil
}

// request describes the service to testcontainers. Mounted files are copied in, so the engine
// needs no access to mqlab's file system.
func (s *service) request(files fs.FS) (testcontainers.ContainerRequest, error) {
	bindings := network.PortMap{}
	r := testcontainers.ContainerRequest{Image: s.Image, Entrypoint: s.Entrypoint, Cmd: s.Command, Env: s.Environment,
		HostConfigModifier: func(h *box.HostConfig) { h.PortBindings = bindings }}
	for _, text := range s.Ports {
		ports, err := types.ParsePortConfig(text)
		if err != nil || ports[0].HostIP == "" {
			return r, errors.Join(fmt.Errorf("the published port %q is not ADDRESS:PORT:PORT", text), err)
		}
		inside := strconv.Itoa(int(ports[0].Target)) + "/tcp"
		r.ExposedPorts = append(r.ExposedPorts, inside)
		bindings[network.MustParsePort(inside)] = []network.PortBinding{{HostIP: netip.MustParseAddr(ports[0].HostIP), HostPort: ports[0].Published}}
	}
	for _, text := range s.Volumes {
		mount, err := format.ParseVolume(text)
		if err != nil || !mount.ReadOnly {
			return r, fmt.Errorf("the mount %q is not ./FILE:PATH:ro", text)
		}
		content, err := fs.ReadFile(files, path.Clean(mount.Source))
		if err != nil {
			return r, err
		}
		r.Files = append(r.Files, testcontainers.ContainerFile{Reader: bytes.NewReader(content), ContainerFilePath: mount.Target, FileMode: 0o644})
	}
	return r, nil
}
