package native

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/compose"
)

// brokersFolder, in the state folder, has a folder for each broker process and
// beside it the lock that its guard holds.
const brokersFolder, lockSuffix = "brokers", ".lock"

// folder is where one broker lives.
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
		return nil, errors.Join(fmt.Errorf("make a folder for the broker: %w", err), f.lock.Remove())
	}
	return f, nil
}

// simple is a path that Java's properties, URIs, shells and Erlang all take as
// it stands; for a space, an accent or a quote each has a rule of its own.
var simple = regexp.MustCompile(`^[A-Za-z0-9/._+-]*$`)

// simply is a new folder's path, or a simple one that leads there until the
// folder is removed.
func simply(dir string) (string, error) {
	if simple.MatchString(dir) {
		return dir, nil
	}
	if err := os.Symlink(dir, linkTo(dir)); err != nil {
		return "", fmt.Errorf("lead a simple path to %s: %w (MQLAB_STATE and XDG_CACHE_HOME name other folders)", dir, err)
	}
	return linkTo(dir), nil
}

func linkTo(dir string) string { return "/tmp/mqlab-" + filepath.Base(dir) }

// remove removes a folder and the link that leads there.
func remove(dir string) error {
	err := os.Remove(linkTo(dir))
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return errors.Join(err, os.RemoveAll(dir))
}

func (f *folder) remove() error { return errors.Join(remove(f.dir), f.lock.Remove()) }

// Sweep removes what brokers have left in a state folder whose guard was killed.
func Sweep(state string) error { return sweep(filepath.Join(state, brokersFolder)) }

func sweep(parent string) error {
	err := process.Orphans(parent, func(lock string) (bool, error) {
		err := remove(strings.TrimSuffix(lock, lockSuffix))
		return err == nil, err
	})
	if err != nil {
		return fmt.Errorf("remove what is left of a broker: %w", err)
	}
	return nil
}
