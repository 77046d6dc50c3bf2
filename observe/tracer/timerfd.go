//go:build linux && (amd64 || arm64)

package tracer

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/observe/tracer/internal/image"
)

// longTimer matches the description of a timerfd that expires in 10 ms or more.
var longTimer = regexp.MustCompile(`(?m)^it_value: \(([1-9]|0, \d{8})`)

// timerClock returns the clock of the timerfd that a call sets.
func (c *call) timerClock() uint64 {
	var info []byte
	_ = asOwner(c.thread, func() (err error) { // the call fails too if there is no such file
		info, err = os.ReadFile(fmt.Sprintf("/proc/%d/fdinfo/%d", c.thread, int32(c.arg(0))))
		return err
	})
	return clockIn(info)
}

func clockIn(info []byte) uint64 { return uint64(number(info, "\nclockid:")) }

// shortenTimers brings the timerfds of a process forward. Boost.Asio and Netty wait on such timers.
func shortenTimers(pid int, by lead) error {
	return asOwner(pid, func() error {
		dir := fmt.Sprintf("/proc/%d/fdinfo", pid)
		files, err := os.ReadDir(dir)
		for _, file := range files {
			info, _ := os.ReadFile(filepath.Join(dir, file.Name())) // empty if the file is closed by now
			if number, _ := strconv.Atoi(file.Name()); err == nil && longTimer.Match(info) {
				err = shortenTimer(pid, number, by.of(clockIn(info)))
			}
		}
		if errors.Is(err, os.ErrNotExist) || errors.Is(err, unix.ESRCH) {
			return nil // the process has ended
		}
		return err
	})
}

func shortenTimer(pid, number int, by time.Duration) error {
	timer, err := image.CopyDescriptor(pid, number)
	if errors.Is(err, unix.EBADF) {
		return nil // closed by now
	} else if errors.Is(err, unix.EPERM) {
		return fmt.Errorf("%w; a container needs the capability SYS_PTRACE for that, as in docker run --cap-add SYS_PTRACE", err)
	} else if err != nil {
		return err
	}
	defer unix.Close(timer)
	var t unix.ItimerSpec
	if unix.TimerfdGettime(timer, &t) == nil && t.Value.Nano() != 0 { // else the program has replaced or stopped the timer
		t.Value = unix.NsecToTimespec(max(1, t.Value.Nano()-by.Nanoseconds()))
		return os.NewSyscallError("timerfd_settime", unix.TimerfdSettime(timer, 0, &t, nil))
	}
	return nil
}
