//go:build !linux

package process

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"
)

// tie can promise nothing here.
func tie(*exec.Cmd) {}

// Stopped reports whether a process is stopped by a signal; one that has ended
// is an error.
func Stopped(pid int) (bool, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, "ps", "-o", "stat=", "-p", fmt.Sprint(pid)).Output()
	if err != nil || strings.HasPrefix(string(out), "Z") {
		return false, fmt.Errorf("process %d has ended", pid)
	}
	return strings.HasPrefix(string(out), "T"), nil
}

// Marked finds nobody here: who leaves its group is out of reach.
func Marked(string) []int { return nil }
