package container

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"strings"

	box "github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	known "github.com/mqlab/mqlab/sandbox/project"
)

// HostFiles is the folder below which the tested container has Service.Files.
const HostFiles = known.Folder + "/host"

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

// Emulated explains why the tested service runs in an emulator, or returns "".
func (s *Stack) Emulated() string { return s.emulated }

// emulation is Emulated for the architectures of the engine and of a service's image. An image may
// exist for several architectures, so the requested platform counts too.
func (p project) emulation(service, engine, image string) string {
	platform, _ := child(p.services(), service)["platform"].(string)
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

// copyProgram creates the stack's volume with mqlab, and with some files of this machine.
func (s *Stack) copyProgram(ctx context.Context, executable map[string][]byte, files []string, labels map[string]string) (err error) {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for name, content := range executable {
		err = cmp.Or(err, w.WriteHeader(&tar.Header{Name: name, Mode: 0o755, Size: int64(len(content))}))
		_, unwritten := w.Write(content)
		err = cmp.Or(err, unwritten)
	}
	for _, file := range files {
		err = cmp.Or(err, checkCopy(realPath(file)))
		if err == nil {
			err = addFolder(w, realPath(file), path.Base(HostFiles)+file)
		}
	}
	if err := cmp.Or(err, w.Close()); err != nil {
		return fmt.Errorf("pack mqlab and the files of the mocks: %w", err)
	}
	content := client.CopyToContainerOptions{DestinationPath: known.Folder, Content: &archive}
	if err := s.fillVolume(ctx, s.name, known.Folder, content, labels); err != nil {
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
			Config:     &box.Config{Image: s.imageID, Entrypoint: []string{known.Program}, Labels: labels},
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
