package files

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/observe/confine"
)

// root describes the copy of a container's whole file system. One overlay covers /, and another each writable mount.
// That needs CAP_SYS_ADMIN, and no user namespace.
type root struct {
	Shown    []string // the mounts that appear as they are, and read-only
	Files    []string // the writable mounts of single files, which are copied into the overlay below them
	ReadOnly bool     // applies to / itself
}

// mounted is a mount of the container.
type mounted struct {
	path             string
	folder, writable bool
}

// ofKernel reports whether a path lies in a file system that no overlay may cover.
func ofKernel(path string) bool {
	in := func(dir string) bool { return confine.Within(path, dir) }
	return slices.ContainsFunc(kernelFolders, in) && !in(tempdir.Memory)
}

var (
	kernelFolders = []string{"/dev", "/proc", "/sys"}
	// engineFiles are rewritten by the engine, so a copy would be outdated.
	engineFiles = []string{"/etc/hostname", "/etc/hosts", "/etc/resolv.conf"}
)

// planRoot returns the folders that get an overlay, each after those that contain it.
func planRoot(mounts []mounted) (layers []string, r *root) {
	layers, r = []string{"/"}, &root{Shown: slices.Clone(kernelFolders)}
	for _, m := range mounts {
		switch {
		case m.path == "/":
			r.ReadOnly = !m.writable
		case ofKernel(m.path):
		case !m.writable, slices.Contains(engineFiles, m.path):
			r.Shown = append(r.Shown, m.path)
		case m.folder:
			layers = append(layers, m.path)
		default:
			r.Files = append(r.Files, m.path)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(layers))), r
}

// newRoot is newOverlay for a container.
func newRoot(ctx context.Context, parent string) (*overlay, error) {
	points, err := readMounts()
	if err != nil {
		return nil, err
	}
	var mounts []mounted
	for _, m := range points {
		if info, err := os.Stat(m.path); err == nil { // or else a later mount hides it
			mounts = append(mounts, mounted{m.path, info.IsDir(), unix.Access(m.path, unix.W_OK) == nil})
		}
	}
	o := new(overlay)
	o.layers, o.newRoot = planRoot(mounts)
	_, failures, err := o.mount(ctx, parent, nil)
	if failed := slices.Sorted(maps.Keys(failures)); failed != nil {
		err = fmt.Errorf("cover %s: %s", failed[0], failures[failed[0]])
	}
	if err != nil {
		o.close()
		return nil, errors.Join(err, tempdir.Remove(o.dir))
	}
	return o, nil
}
