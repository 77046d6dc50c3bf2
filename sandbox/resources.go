package sandbox

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/mqlab/mqlab/internal/tempdir"
)

// The free bytes that a sandbox needs. A database creates large files at once, and removes them again if that fails.
const (
	leastFree            = 1 << 20
	leastFreeForDatabase = 32 << 20
)

// checkRoom returns an error if a write to the temporary directory may fail for lack of space.
func checkRoom(least uint64) error {
	dir := tempdir.Parent()
	var disk syscall.Statfs_t
	if syscall.Statfs(dir, &disk) != nil {
		return nil // the sandbox's own writes report that
	}
	free := disk.Bavail
	if os.Geteuid() == 0 {
		free = disk.Bfree
	}
	sizeIsKnown := disk.Blocks > 0
	if sizeIsKnown && free*uint64(disk.Bsize) < least || isExhausted(tryWrite(dir)) {
		return fmt.Errorf("%s is full, so the program is not to blame for its failures; free some space, or set TMPDIR to another folder", dir)
	}
	return nil
}

// tryWrite meets the limits that free blocks do not show, such as a quota or a lack of inodes.
func tryWrite(dir string) error {
	f, err := os.CreateTemp(dir, "mqlab-room-")
	if err != nil {
		return err
	}
	removed := os.Remove(f.Name())
	_, err = f.WriteString("\n")
	return errors.Join(removed, err, f.Close())
}

func isExhausted(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// limits counts how often the kernel has enforced the limits of a control group.
type limits struct{ memory, processes int }

// ownGroup returns the folder of mqlab's control group, in which the programs run too.
func ownGroup() string {
	text, _ := os.ReadFile("/proc/self/cgroup") // without it, no limit is noticed
	_, path, _ := strings.Cut(string(text), "0::")
	return filepath.Join("/sys/fs/cgroup", strings.TrimSpace(path))
}

func limitsOf(group string) limits {
	count := func(file, event string) int {
		text, _ := os.ReadFile(filepath.Join(group, file)) // missing if the group has no such limit
		for line := range strings.Lines(string(text)) {
			if digits, found := strings.CutPrefix(line, event+" "); found {
				n, _ := strconv.Atoi(strings.TrimSpace(digits))
				return n
			}
		}
		return 0
	}
	return limits{memory: count("memory.events", "oom_kill"), processes: count("pids.events", "max")}
}

// since returns an error if a limit has struck after an earlier count.
func (l limits) since(earlier limits) error {
	switch {
	case l.memory > earlier.memory:
		return errors.New("the kernel has killed a process for lack of memory; give the test more memory, or lower --parallel")
	case l.processes > earlier.processes:
		return errors.New("the kernel has refused a new process or thread; raise the limit of processes, or lower --parallel")
	}
	return nil
}

// checkResources returns an error if the machine has kept something from the programs.
func (s *Sandbox) checkResources() error {
	least := uint64(leastFree)
	if len(s.network.Servers()) > 0 {
		least = leastFreeForDatabase
	}
	return cmp.Or(checkRoom(least), limitsOf(ownGroup()).since(s.limits))
}
