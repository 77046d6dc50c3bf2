// Package dbserver knows how to launch a disposable PostgreSQL or Redis: its programs, folder, user and
// arguments. The caller owns the process, because a test runs its servers under the tracer and a lab does not.
package dbserver

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/mqlab/mqlab/brokers/process"
)

// Folder creates a server's data folder, and removes the folders of killed runs. They lie in the temporary
// directory, which the user postgres can reach.
func Folder() (dir string, remove func() error, err error) {
	const lock = ".lock"
	all := filepath.Join(os.TempDir(), fmt.Sprintf("mqlab-servers-%d", os.Getuid()))
	if err := os.MkdirAll(all, 0o755); err != nil {
		return "", nil, err
	}
	err = process.Orphans(all, func(path string) (bool, error) {
		return Remove(strings.TrimSuffix(path, lock)) == nil, nil
	})
	if err != nil {
		return "", nil, err
	}
	dir = filepath.Join(all, strings.ToLower(rand.Text()[:10]))
	owned, err := process.NewLock(dir+lock, nil)
	if err != nil {
		return "", nil, err
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return "", nil, errors.Join(err, owned.Remove())
	}
	return dir, func() error { return errors.Join(Remove(dir), owned.Remove()) }, nil
}

// Remove is os.RemoveAll for a private folder, in which some folders may be closed even to their owner.
func Remove(dir string) error {
	if os.RemoveAll(dir) == nil {
		return nil
	}
	_ = filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error { // the second attempt reports each error
		if err == nil && e.IsDir() {
			_ = os.Chmod(path, 0o700)
		}
		return nil
	})
	return os.RemoveAll(dir)
}
