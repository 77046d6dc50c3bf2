package container

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"strings"

	box "github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
)

// Program is the path of Service.Executable in the service's container. A volume holds the
// executable, because an engine in a virtual machine may not see this machine's files.
const Program = programFolder + "/mqlab"

const (
	programFolder = "/.mqlab"
	programVolume = "mqlab-program" // the key in the compose file
)

// Architecture returns the engine's processor, as Go names it. The engine may be on another machine.
func (p *Provider) Architecture(ctx context.Context) (string, error) {
	e, err := p.anyEngine(ctx)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, quickTimeout)
	defer cancel()
	v, err := e.cli.ServerVersion(ctx, client.ServerVersionOptions{})
	if err != nil {
		return "", fmt.Errorf("ask the container engine for its processor: %w", err)
	}
	return v.Arch, nil
}

// program returns the engine's architecture and the service's executable, if the service has any.
func (p *Provider) program(ctx context.Context, s Service) (architecture string, executable []byte, err error) {
	if s.Executable == nil {
		return "", nil, nil
	}
	if architecture, err = p.Architecture(ctx); err == nil {
		executable, err = s.Executable(architecture)
	}
	return architecture, executable, err
}

// Emulated explains why the tested service runs in an emulator, or returns "".
func (s *Stack) Emulated() string { return s.emulated }

// emulation is Emulated for the architectures of the engine and of the service's image. An image may
// exist for several architectures, so the requested platform counts too.
func (p project) emulation(engine, image string) string {
	platform, _ := p.service()["platform"].(string)
	_, requested, _ := strings.Cut(cmp.Or(platform, os.Getenv("DOCKER_DEFAULT_PLATFORM")), "/")
	requested, _, _ = strings.Cut(requested, "/")
	requested = strings.NewReplacer("x86_64", "amd64", "aarch64", "arm64").Replace(requested)
	for _, architecture := range []string{image, requested} {
		if architecture != "" && architecture != engine {
			return fmt.Sprintf("the image is for linux/%s and runs emulated on this %s engine; "+
				"build the image for linux/%[2]s, and remove platform: and DOCKER_DEFAULT_PLATFORM", architecture, engine)
		}
	}
	return ""
}

// mountProgram gives a service the volume with the executable.
func (p project) mountProgram(service object, volume string) {
	child(p.file, "volumes")[programVolume] = object{"external": true, "name": volume}
	service["volumes"] = append(items(service["volumes"]),
		object{"type": "volume", "source": programVolume, "target": programFolder, "read_only": true})
}

// copyProgram creates the stack's volume with an executable.
func (s *Stack) copyProgram(ctx context.Context, executable []byte, labels map[string]string) error {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	err := w.WriteHeader(&tar.Header{Name: path.Base(Program), Mode: 0o755, Size: int64(len(executable))})
	_, failed := io.Copy(w, bytes.NewReader(executable))
	if err := errors.Join(err, failed, w.Close()); err != nil {
		return fmt.Errorf("pack mqlab: %w", err)
	}
	content := client.CopyToContainerOptions{DestinationPath: programFolder, Content: &archive}
	if err := s.fillVolume(ctx, s.name, programFolder, content, labels); err != nil {
		return fmt.Errorf("copy mqlab into a volume: %w", err)
	}
	return nil
}

// fillVolume creates a volume. The copy needs a container that mounts it at a folder, and that never starts.
func (s *Stack) fillVolume(ctx context.Context, volume, folder string, content client.CopyToContainerOptions, labels map[string]string) (err error) {
	cli, carrier := s.engine.cli, s.name+"-copy"
	// The engine completes a cancelled request, which would leak the container.
	err = s.engine.call(context.WithoutCancel(ctx), func(ctx context.Context) error {
		if _, err := cli.VolumeCreate(ctx, client.VolumeCreateOptions{Name: volume, Labels: labels}); err != nil {
			return err
		}
		_, err := cli.ContainerCreate(ctx, client.ContainerCreateOptions{
			Name:       carrier,
			Config:     &box.Config{Image: s.imageID, Entrypoint: []string{Program}, Labels: labels},
			HostConfig: &box.HostConfig{Binds: []string{volume + ":" + folder}, NetworkMode: "none"},
		})
		return err
	})
	if err == nil {
		err = s.engine.call(ctx, func(ctx context.Context) error {
			_, err := cli.CopyToContainer(ctx, carrier, content)
			return err
		})
	}
	return errors.Join(err, s.engine.remove(carrier))
}
