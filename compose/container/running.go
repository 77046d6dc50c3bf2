package container

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/moby/moby/client"
)

// usedPath is a file or folder of this machine that a running container has mounted.
type usedPath struct {
	container, path string
}

// desktopMounts precedes the paths of this machine in the virtual machine of Docker Desktop.
const desktopMounts = "/host_mnt"

// usedPaths returns the mounts of all running containers.
func (e *engine) usedPaths(ctx context.Context) (used []usedPath, err error) {
	var containers client.ContainerListResult
	var volumes client.VolumeListResult
	err = e.call(ctx, func(ctx context.Context) (err error) {
		if containers, err = e.cli.ContainerList(ctx, client.ContainerListOptions{}); err == nil {
			volumes, err = e.cli.VolumeList(ctx, client.VolumeListOptions{})
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list the mounts of the running containers: %w", err)
	}
	bound := map[string]string{}
	for _, v := range volumes.Items {
		bound[v.Name] = boundFolder(v.Options["o"], v.Options["device"])
	}
	for _, c := range containers.Items {
		name := c.ID
		if len(c.Names) > 0 {
			name = strings.TrimPrefix(slices.MinFunc(c.Names, byLength), "/") // the longer names are links
		}
		for _, m := range c.Mounts {
			monitor := m.Source == "/" && !m.RW // reads the whole machine, and owns no data
			for _, path := range []string{m.Source, bound[m.Name]} {
				if path != "" && !monitor {
					used = append(used, usedPath{container: name, path: realPath(strings.TrimPrefix(path, desktopMounts))})
				}
			}
		}
	}
	return used, nil
}

func byLength(a, b string) int { return len(a) - len(b) }

// checkUnshared refuses a tested service that could write to the files of a running container.
func (s *Stack) checkUnshared(ctx context.Context) error {
	mounts, err := s.project.mounts(s.project.tested)
	mounts = slices.DeleteFunc(mounts, func(m mount) bool { return !m.bind || m.readOnly || special(m.source) })
	if len(mounts) == 0 {
		return err
	}
	used, err := s.engine.usedPaths(ctx)
	for _, m := range mounts {
		source := realPath(m.source)
		for _, u := range used {
			if within(source, u.path) || within(u.path, source) {
				return fmt.Errorf("the service %q can write to %s, and the running container %s has mounted %s; "+
					"stop that container (docker stop %[3]s), add :ro to the service's mount, or use a named volume",
					m.service, m.source, u.container, u.path)
			}
		}
	}
	return err
}

// special reports whether a path is a socket, a pipe or a device, which hold no files to damage.
func special(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir() && !info.Mode().IsRegular()
}
