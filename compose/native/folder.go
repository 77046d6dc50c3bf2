package native

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/internal/process"
)

// brokersFolder, in the state folder, contains each broker's folder and its guard's lock file.
const brokersFolder, lockSuffix = "brokers", ".lock"

// folder is a broker's working directory.
type folder struct {
	dir  string
	lock *process.Lock
}

func newFolder(o *compose.Opener, product string) (*folder, error) {
	f := &folder{dir: filepath.Join(o.State, brokersFolder, product+"-"+strings.ToLower(rand.Text()[:10]))}
	err := os.MkdirAll(filepath.Dir(f.dir), 0o700)
	if err == nil {
		f.lock, err = process.NewLock(f.dir+lockSuffix, nil)
	}
	if err == nil {
		err = os.Mkdir(f.dir, 0o700)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("create the broker's folder: %w", err), f.lock.Remove())
	}
	return f, nil
}

// safeChars matches paths that need no escaping. Java properties, URIs, shells and Erlang each
// treat spaces, accents and quotes differently.
var safeChars = regexp.MustCompile(`^[A-Za-z0-9/._+-]*$`)

// safePath returns dir, or a symlink to dir if the path would need escaping.
func safePath(dir string) (string, error) {
	if safeChars.MatchString(dir) {
		return dir, nil
	}
	if err := os.Symlink(dir, linkTo(dir)); err != nil {
		return "", fmt.Errorf("create a symlink to %s: %w (set MQLAB_STATE and XDG_CACHE_HOME to paths without special characters)", dir, err)
	}
	return linkTo(dir), nil
}

func linkTo(dir string) string { return "/tmp/mqlab-" + filepath.Base(dir) }

// remove deletes a folder and its symlink.
func remove(dir string) (err error) {
	if _, missing := os.Lstat(linkTo(dir)); missing == nil { // a read-only /tmp refuses even the removal of a missing file
		err = os.Remove(linkTo(dir))
	}
	return errors.Join(err, os.RemoveAll(dir))
}

func (f *folder) remove() error { return errors.Join(remove(f.dir), f.lock.Remove()) }

// Sweep deletes the folders of brokers whose guard was killed.
func Sweep(state string) error { return sweep(filepath.Join(state, brokersFolder)) }

func sweep(parent string) error {
	err := process.Orphans(parent, func(lock string) (bool, error) {
		err := remove(strings.TrimSuffix(lock, lockSuffix))
		return err == nil, err
	})
	if err != nil {
		return fmt.Errorf("remove a stale broker folder: %w", err)
	}
	return nil
}
