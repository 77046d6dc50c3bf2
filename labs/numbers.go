package labs

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers/process"
)

// reserveTimeout limits the wait for another process, which needs the lock for a single write.
const reserveTimeout = time.Minute

// Reserve allocates n consecutive numbers, starting at wanted or above. The numbers are unique
// among processes that share the state folder, because concurrent tests may write to the same
// table.
func Reserve(state string, wanted, n int64) (first int64, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), reserveTimeout)
	defer cancel()
	path := filepath.Join(state, "numbers")
	lock, err := process.AwaitLock(ctx, path, nil)
	if err != nil {
		return 0, fmt.Errorf("number the messages: %w", err)
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	b, err := os.ReadFile(path)
	if err != nil {
		return 0, fmt.Errorf("number the messages: %w", err)
	}
	taken, _ := strconv.ParseInt(strings.TrimSpace(string(b)), 10, 64) // 0 for a new file
	first = max(wanted, taken+1)
	if err := lock.Overwrite(fmt.Appendf(nil, "%20d\n", first+n-1)); err != nil {
		return 0, fmt.Errorf("number the messages: %w", err)
	}
	return first, nil
}
