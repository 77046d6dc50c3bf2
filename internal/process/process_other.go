//go:build !linux

package process

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"
)

// dieWithParent is supported only on Linux.
func dieWithParent(*exec.Cmd) {}

// Stopped reports whether a process is stopped by a signal. An exited process is an error.
func Stopped(pid int) (bool, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, "ps", "-o", "stat=", "-p", fmt.Sprint(pid)).Output()
	if err != nil || strings.HasPrefix(string(out), "Z") {
		return false, fmt.Errorf("process %d has ended", pid)
	}
	return strings.HasPrefix(string(out), "T"), nil
}

// Marked always returns nil outside Linux, so a process that leaves its group cannot be found.
func Marked(string) []int { return nil }
