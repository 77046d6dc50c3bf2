package program

import (
	"slices"
	"syscall"

	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/scenario"
)

// mark returns the environment entry that identifies the program and its descendants.
func (r *Role) mark() string { return scenario.EnvRun + "=" + r.Run + "/" + r.Step.Name }

// family lists the program's processes, including those that left its process group.
func (r *Role) family() []int {
	pid := int(r.group.Load())
	all := process.Marked(r.mark())
	if pid != 0 && !slices.Contains(all, pid) {
		all = append(all, pid)
	}
	return all
}

// Kill kills the program and its descendants.
func (r *Role) Kill() {
	if r.group.Load() != 0 {
		r.signalProgram(syscall.SIGKILL)
		process.EndMarked(r.mark())
	}
}

// signalProgram signals all of the program's processes. The process group comes first, because
// finding the other processes takes time.
func (r *Role) signalProgram(s syscall.Signal) {
	pid := int(r.group.Load())
	if pid == 0 {
		return
	}
	syscall.Kill(-pid, s) //nolint:errcheck // the process may have exited
	for _, p := range r.family() {
		if group, err := syscall.Getpgid(p); err == nil && group != pid {
			syscall.Kill(p, s) //nolint:errcheck // as above
		}
	}
}
