//go:build linux && (amd64 || arm64)

package tracer

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

	"golang.org/x/sys/unix"
)

// noteMapping remembers a file that is shared with the program's memory.
func (l *loop) noteMapping(c *call) {
	if c.arg(2)&unix.PROT_WRITE != 0 {
		l.addMapped(c.opened(4))
		return
	}
	// The mode of a descriptor's link shows whether the file is open for writing.
	if link, err := os.Lstat(c.descriptor(4)); err == nil && link.Mode()&0o200 != 0 {
		l.unprotectable = true
	}
}

// sharedMapping matches a line of /proc/PID/maps for a shared file.
var sharedMapping = regexp.MustCompile(`(?m)^(\w+)-(\w+) ...s \w+ \S+ \d+ +(/.*)$`)

// noteProtection remembers the shared files that an mprotect has made writable.
func (l *loop) noteProtection(c *call) {
	if !l.unprotectable {
		return
	}
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		all, _ := os.ReadFile(fmt.Sprintf("/proc/%d/maps", c.thread)) // empty if the process has ended
		for _, m := range sharedMapping.FindAllStringSubmatch(string(all), -1) {
			from, _ := strconv.ParseUint(m[1], 16, 64)
			to, _ := strconv.ParseUint(m[2], 16, 64)
			if overlaps := from < c.arg(0)+c.arg(1) && c.arg(0) < to; overlaps && *result(r) == 0 {
				l.addMapped(m[3])
			}
		}
	}
}

func (l *loop) addMapped(name string) {
	if !passing(name) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.mapped[name] = true
	}
}

// forgetMapped drops a file that the program removes. musl builds each semaphore in such a file.
func (l *loop) forgetMapped(path string) {
	dir, _ := filepath.EvalSymlinks(filepath.Dir(path)) // the kernel names a mapped file without links
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.mapped, filepath.Join(dir, filepath.Base(path)))
}
