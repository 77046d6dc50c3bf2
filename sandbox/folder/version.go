package folder

import "golang.org/x/sys/unix"

// Version identifies the content of a file. The size and the modification time would not do, because a rename may bring
// another file that has the same.
type Version struct {
	inode uint64
	ctime int64
}

// VersionOf returns zero for a missing file.
func VersionOf(path string) Version {
	var stat unix.Stat_t
	if unix.Lstat(path, &stat) != nil {
		return Version{}
	}
	return Version{stat.Ino, stat.Ctim.Nano()}
}

// Pairs holds the versions of files that are known to be equal.
type Pairs map[[2]Version]bool

func (p Pairs) add(a, b Version) {
	if a != (Version{}) && b != (Version{}) {
		p[[2]Version{a, b}] = true
	}
}

func (p Pairs) has(a, b Version) bool { return p[[2]Version{a, b}] || p[[2]Version{b, a}] }
