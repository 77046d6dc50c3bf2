package scenario

import (
	"fmt"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// The real-time signals of Linux, as the C library and container engines count them.
const (
	firstRealTime = 34
	lastSignal    = 64
)

// ParseSignal reads a stop signal as a compose file or an image names it. The default is SIGTERM.
func ParseSignal(text string) (syscall.Signal, error) {
	name := strings.TrimPrefix(strings.ToUpper(strings.TrimSpace(text)), "SIG")
	digits, realTime := strings.CutPrefix(name, "RTMIN+")
	number, err := strconv.Atoi(digits)
	switch {
	case text == "":
		return syscall.SIGTERM, nil
	case err != nil:
		number = int(unix.SignalNum("SIG" + name))
	case realTime && number >= 0:
		number += firstRealTime
	}
	if !between(number, 1, lastSignal) || syscall.Signal(number) == syscall.SIGSTOP {
		return 0, fmt.Errorf("%q is no stop signal; write a name such as SIGINT, or a number", text)
	}
	return syscall.Signal(number), nil
}

// SignalName returns a name such as SIGTERM.
func SignalName(s syscall.Signal) string {
	if name := unix.SignalName(s); name != "" {
		return name
	}
	return fmt.Sprintf("SIGRTMIN+%d", s-firstRealTime)
}
