package sqlitecopy

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

const folderPattern, copyName = "mqlab-mirror-*", "db"

// newFolder creates a temporary folder for a copy. The folder is locked for as long as it is open.
func newFolder() (folder *os.File, err error) {
	for _, parent := range []string{os.TempDir(), "/dev/shm"} { // a container may have only the second folder
		removeAbandoned(parent)
		var dir string
		if dir, err = os.MkdirTemp(parent, folderPattern); err != nil {
			continue
		}
		if folder, err = os.Open(dir); err == nil {
			tryLock(folder) // if the file system has no locks, removeAbandoned gets none either
			return folder, nil
		}
	}
	return nil, fmt.Errorf("%w: %w", ErrNoRoom, err)
}

// removeAbandoned removes the copies that killed tests have left. Each is as large as its database.
func removeAbandoned(parent string) {
	copies, _ := filepath.Glob(filepath.Join(parent, folderPattern, copyName)) // an empty folder may not be locked yet
	for _, path := range copies {
		folder, err := os.Open(filepath.Dir(path))
		if err != nil {
			continue
		}
		if tryLock(folder) {
			err = os.RemoveAll(folder.Name())
		}
		_ = errors.Join(err, folder.Close()) // the next test tries again
	}
}

func tryLock(f *os.File) bool {
	return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil
}
