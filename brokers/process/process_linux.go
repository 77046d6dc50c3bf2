package process

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
)

func tie(c *exec.Cmd) {
	if c.SysProcAttr == nil {
		c.SysProcAttr = &syscall.SysProcAttr{}
	}
	c.SysProcAttr.Pdeathsig = syscall.SIGKILL
}

// Marked lists the processes whose environment has an entry that begins so: whoever a
// program starts inherits it, in whatever group or session it is.
func Marked(entry string) (pids []int) {
	for _, pid := range numbers("/proc") {
		b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid)) // one that has ended has none
		if bytes.HasPrefix(b, []byte(entry)) || bytes.Contains(b, []byte("\x00"+entry)) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// numbers are the names in a folder of the kernel's that are numbers. filepath.Glob
// would list the folders of all of them too, which costs several times as much.
func numbers(dir string) (all []int) {
	names, _ := os.ReadDir(dir) // of a process that has ended there is none
	for _, name := range names {
		if n, err := strconv.Atoi(name.Name()); err == nil {
			all = append(all, n)
		}
	}
	return all
}

// Stopped reports whether every thread of a process is stopped by a signal; a
// process that has ended is an error.
func Stopped(pid int) (bool, error) {
	states := threads(pid)
	if len(states) == 0 {
		return false, fmt.Errorf("process %d has ended", pid)
	}
	for _, state := range states {
		if state != 'T' {
			return false, nil
		}
	}
	// The last thing that a thread did may have been to make another one.
	return maps.Equal(states, threads(pid)), nil
}

// threads are the states of a process's threads that have not ended.
func threads(pid int) map[int]byte {
	states := map[int]byte{}
	for _, id := range numbers(fmt.Sprintf("/proc/%d/task", pid)) {
		b, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/stat", pid, id))
		if err != nil {
			continue // it has just ended
		}
		// proc(5): the state stands behind the program's name, which may hold anything.
		s := string(b)
		if state := s[strings.LastIndex(s, ")")+2]; state != 'Z' && state != 'X' {
			states[id] = state
		}
	}
	return states
}
