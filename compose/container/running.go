package container

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/moby/moby/client"
)

// desktopMounts precedes the paths of this machine in the virtual machine of Docker Desktop.
const desktopMounts = "/host_mnt"

// usedPaths returns the files and folders of this machine that running containers have mounted.
func (e *engine) usedPaths(ctx context.Context) (used []string, err error) {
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
		for _, m := range c.Mounts {
			monitor := m.Source == "/" && !m.RW // reads the whole machine, and owns no data
			for _, path := range []string{m.Source, bound[m.Name]} {
				if path != "" && !monitor {
					used = append(used, realPath(strings.TrimPrefix(path, desktopMounts)))
				}
			}
		}
	}
	return used, nil
}

// special reports whether a path is a socket, a pipe or a device, which hold no files to damage.
func special(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir() && !info.Mode().IsRegular()
}
