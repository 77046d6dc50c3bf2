package harm

import (
	"bytes"
	"crypto/sha256"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/labs/internal/sandbox/folder"
)

// largestAppended bounds the size of a file that is copied although the program may only append to it, in bytes.
const largestAppended = 64 << 20

// copies holds the older files as they were before the program changed them. They lie in the state folder, because
// run folders get passed around. In a container, only a mounted file needs a copy, which lies beside it.
type copies struct {
	state     string
	of        map[string]string // by the path of the original
	announced []string          // the copies that a warning has named, or that an earlier guard has made
}

// subfolder is the same for all guards of a command, so that the test keeps the copy from before its discovery.
var subfolder = sync.OnceValue(func() string { return time.Now().Format("20060102-150405-") + strconv.Itoa(os.Getpid()) })

// pathOf returns where the copy of a file belongs.
func (c *copies) pathOf(original string) string {
	absolute, _ := filepath.Abs(original) // without a working directory nothing runs
	if c.state == "" {
		return filepath.Join(filepath.Dir(absolute), ".mqlab-copies", subfolder(), filepath.Base(absolute))
	}
	return filepath.Join(c.state, "copies", subfolder(), absolute)
}

// keep copies a file once. It returns the path of the copy, or "" if there is nothing to tell.
func (c *copies) keep(original string, anySize bool) (string, error) {
	if path, kept := c.of[original]; kept {
		return path, nil
	}
	path := c.pathOf(original)
	if _, err := os.Lstat(path); err == nil {
		c.of[original], c.announced = path, append(c.announced, path)
		return "", nil
	}
	info, err := os.Stat(original)
	hasContent := err == nil && info.Mode().IsRegular() && info.Size() > 0
	if !hasContent {
		return "", nil
	}
	tooLarge := info.Size() > largestAppended && !anySize
	endsWithContainer := c.state == "" && !mounted(info)
	if tooLarge || endsWithContainer {
		return "", nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return "", err
	}
	if err := folder.CopyFile(original, path); err != nil {
		return "", err
	}
	c.of[original] = path
	return path, nil
}

// mounted reports whether a file lies outside the root file system.
func mounted(file os.FileInfo) bool {
	root, err := os.Stat("/")
	return err != nil || root.Sys().(*syscall.Stat_t).Dev != file.Sys().(*syscall.Stat_t).Dev
}

// Copies returns the path of each copy by the path of its original. It first removes the copies of the files that
// still begin with their older content. The program must have ended.
func (g *Guard) Copies() map[string]string {
	g.mu.Lock()
	defer g.mu.Unlock()
	maps.DeleteFunc(g.copies.of, func(original, path string) bool {
		needless := !slices.Contains(g.copies.announced, path) && beginsWith(original, path)
		for needless && strings.Contains(path, subfolder()) && os.Remove(path) == nil { // and the folders that are empty then
			path = filepath.Dir(path)
		}
		return needless
	})
	return maps.Clone(g.copies.of)
}

func beginsWith(path, prefix string) bool {
	info, err := os.Stat(prefix)
	if err != nil {
		return false
	}
	sum := checksum(prefix, info.Size())
	return sum != nil && bytes.Equal(sum, checksum(path, info.Size()))
}

// checksum returns nil if the first bytes of a file cannot be read.
func checksum(path string, size int64) []byte {
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close() //nolint:errcheck // read-only
	hash := sha256.New()
	if _, err := io.CopyN(hash, f, size); err != nil {
		return nil
	}
	return hash.Sum(nil)
}
