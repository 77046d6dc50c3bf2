package files

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/sandbox/folder"
)

// enterRoot puts a container's root together, and makes it the mounter's own. cover mounts the overlay of a folder.
func (o order) enterRoot(cover func(dir, at string)) error {
	steps := map[string]func(at string) error{}
	for _, path := range o.Root.Shown {
		steps[path] = func(at string) error { return unix.Mount(path, at, "", unix.MS_BIND|unix.MS_REC, "") }
	}
	for _, path := range o.Root.Files {
		steps[path] = func(at string) error { return o.copyMountedFile(path, at) }
	}
	for _, l := range o.Layers {
		steps[l.Lower] = func(at string) error {
			cover(l.Lower, at)
			return nil
		}
	}
	if err := os.Mkdir(o.Stage, 0o700); err != nil {
		return err
	}
	for _, path := range slices.Sorted(maps.Keys(steps)) {
		if err := steps[path](o.Stage + path); err != nil {
			return fmt.Errorf("mount %s: %w", path, err)
		}
	}
	// Docker's seccomp profile never allows pivot_root.
	if err := cmp.Or(unix.Chdir(o.Stage), unix.Mount(".", "/", "", unix.MS_MOVE, ""), unix.Chroot(".")); err != nil {
		return fmt.Errorf("enter the new root: %w", err)
	}
	return nil
}

// copyMountedFile leaves the copy a mount point, so that a rename onto it fails as it does in production.
func (o order) copyMountedFile(path, at string) error {
	if o.Fresh {
		info, err := os.Stat(path)
		if err != nil {
			return err
		}
		if err := cmp.Or(os.Remove(at), folder.CopyFile(path, at), folder.Adopt(at, info)); err != nil {
			return err
		}
	}
	return unix.Mount(at, at, "", unix.MS_BIND, "")
}
