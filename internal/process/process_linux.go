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

func dieWithParent(c *exec.Cmd) {
	if c.SysProcAttr == nil {
		c.SysProcAttr = &syscall.SysProcAttr{}
	}
	c.SysProcAttr.Pdeathsig = syscall.SIGKILL
}

// Marked lists the processes with an environment entry that starts with entry.
// Descendants inherit the entry regardless of their process group or session.
func Marked(entry string) (pids []int) {
	for _, pid := range numbers("/proc") {
		b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid)) // empty if the process has exited
		if bytes.HasPrefix(b, []byte(entry)) || bytes.Contains(b, []byte("\x00"+entry)) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// numbers returns the numeric names in a /proc directory. filepath.Glob would also list
// each subdirectory, which is several times slower.
func numbers(dir string) (all []int) {
	names, _ := os.ReadDir(dir) // empty if the process has exited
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
	// A thread may have created another thread just before stopping.
	return maps.Equal(states, threads(pid)), nil
}

// threads returns the states of a process's live threads.
func threads(pid int) map[int]byte {
	states := map[int]byte{}
	for _, id := range numbers(fmt.Sprintf("/proc/%d/task", pid)) {
		b, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/stat", pid, id))
		if err != nil {
			continue // the thread just exited
		}
		// proc(5): the state follows the program name, which may contain any character.
		s := string(b)
		if state := s[strings.LastIndex(s, ")")+2]; state != 'Z' && state != 'X' {
			states[id] = state
		}
	}
	return states
}
