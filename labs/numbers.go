package labs

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// Reserve allocates n consecutive numbers, starting at wanted or above. The numbers are unique
// among processes that share the state folder, because concurrent tests may write to the same
// table.
func Reserve(state string, wanted, n int64) (first int64, err error) {
	path := filepath.Join(state, "numbers")
	if err := os.MkdirAll(state, 0o700); err != nil {
		return 0, fmt.Errorf("number the messages: %w", err)
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return 0, fmt.Errorf("number the messages: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }() // releases the lock
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		return 0, fmt.Errorf("number the messages: lock %s: %w", path, err)
	}
	b, err := os.ReadFile(path)
	if err != nil {
		return 0, fmt.Errorf("number the messages: %w", err)
	}
	taken, _ := strconv.ParseInt(strings.TrimSpace(string(b)), 10, 64) // 0 for a new file
	first = max(wanted, taken+1)
	if _, err := f.WriteAt([]byte(fmt.Sprintf("%20d\n", first+n-1)), 0); err != nil {
		return 0, fmt.Errorf("number the messages: %w", err)
	}
	return first, nil
}
