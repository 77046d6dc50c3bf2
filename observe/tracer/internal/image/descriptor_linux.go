package image

import (
	"os"

	"golang.org/x/sys/unix"
)

// CopyDescriptor returns the tracer's own descriptor for an open file of a process.
func CopyDescriptor(pid, number int) (int, error) {
	process, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return -1, os.NewSyscallError("pidfd_open", err)
	}
	defer unix.Close(process)
	own, err := unix.PidfdGetfd(process, number, 0)
	return own, os.NewSyscallError("pidfd_getfd", err)
}
