package scenario

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/internal/textfile"
)

// reserveTimeout limits the wait for another process, which needs the lock for a single write.
const reserveTimeout = time.Minute

// Message numbers have nine digits, so they fit a signed 32-bit integer. The lowest follows the highest.
const lowestNumber, numberCount = 100_000_000, 900_000_000

// FreshNumber returns a clock-based message number. It rises by 16 a second, and starts again every 651 days.
func FreshNumber() int64 { return numberAt(time.Now()) }

func numberAt(t time.Time) int64 {
	ticks := int64(t.Sub(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)) / (time.Second / 16))
	return lowestNumber + distance(lowestNumber, ticks)
}

// WellBefore returns a number from which a test can count its messages without coming to a given one.
func WellBefore(number int64) int64 {
	const gap = 1_000_000
	return lowestNumber + distance(lowestNumber, number-gap)
}

// distance returns how many steps lead from one number to another.
func distance(from, to int64) int64 { return ((to-from)%numberCount + numberCount) % numberCount }

// firstFree returns the first of n free numbers. taken is the latest number in use, or 0.
func firstFree(wanted, taken, n int64) int64 {
	const longestLead = numberCount / 10 // a number that seems further ahead of the clock is from its previous round
	first := wanted
	if taken > 0 && distance(wanted, taken) < longestLead {
		first = taken + 1
	}
	if first+n > lowestNumber+numberCount {
		return lowestNumber
	}
	return first
}

// Reserve allocates n consecutive numbers, starting at wanted or after it. The numbers are unique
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
	b, err := textfile.ReadBytes(path, textfile.Small)
	if err != nil {
		return 0, fmt.Errorf("number the messages: %w", err)
	}
	taken, _ := strconv.ParseInt(strings.TrimSpace(string(b)), 10, 64) // 0 for a new file
	first = firstFree(wanted, taken, n)
	if err := lock.Overwrite(fmt.Appendf(nil, "%20d\n", first+n-1)); err != nil {
		return 0, fmt.Errorf("number the messages: %w", err)
	}
	return first, nil
}
