package files

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/moby/sys/mountinfo"
	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/observe/confine"
)

// mountPoint is a line of /proc/self/mountinfo.
type mountPoint struct {
	path  string
	plain bool // a writable file system on a disk or in memory
}

func readMounts() (mounts []mountPoint, _ error) {
	all, err := mountinfo.GetMounts(nil)
	for _, m := range all {
		plain := slices.Contains([]string{"ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "tmpfs"}, m.FSType)
		mounts = append(mounts, mountPoint{m.Mountpoint, plain && strings.HasPrefix(m.Options, "rw")})
	}
	return mounts, err
}

// layersBelow returns the largest folders that an overlay can cover. It cannot cover a folder with a mount point
// inside, so the files that lie directly in such a folder stay read-only.
func layersBelow(dir, working string, mounts []mountPoint) (layers []string) {
	special := slices.Contains(mounts, mountPoint{path: dir}) && !confine.Within(working, dir)
	if special || dir == "/dev" {
		return nil
	}
	if !slices.ContainsFunc(mounts, func(m mountPoint) bool { return m.path != dir && confine.Within(m.path, dir) }) {
		return []string{dir}
	}
	entries, _ := os.ReadDir(dir) // a closed folder stays read-only
	for _, e := range entries {
		if e.IsDir() {
			layers = append(layers, layersBelow(filepath.Join(dir, e.Name()), working, mounts)...)
		}
	}
	return layers
}

// chooseLayers returns the folders to cover, each after the folders that contain it.
func chooseLayers(working string) ([]string, error) {
	mounts, err := readMounts()
	if err != nil {
		return nil, err
	}
	tops := []string{"/", "/dev/shm"}
	if os.Geteuid() != 0 { // such an overlay cannot write below a folder of another owner
		for _, dir := range []string{working, os.Getenv("HOME"), os.TempDir(), "/var/tmp"} {
			tops = append(tops, ownTop(confine.View{Dir: working}.Resolve(dir)))
		}
	}
	var layers []string
	for _, dir := range tops {
		layers = append(layers, layersBelow(dir, working, mounts)...)
	}
	slices.Sort(layers)
	return slices.Compact(layers), nil
}

// ownTop returns the nearest folder, from dir upwards, that does not belong to the user and the user's group.
func ownTop(dir string) string {
	for ; dir != "/"; dir = filepath.Dir(dir) {
		var s unix.Stat_t
		if unix.Stat(dir, &s) != nil || int(s.Uid) != os.Geteuid() || int(s.Gid) != os.Getegid() {
			break
		}
	}
	return dir
}
