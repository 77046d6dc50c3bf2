//go:build linux && (amd64 || arm64)

package tracer

import (
	"encoding/binary"
	"strings"

	"golang.org/x/sys/unix"
)

// The bytes of the index of a write-ahead log that SQLite locks; see https://www.sqlite.org/walformat.html.
const (
	writeLock      = 120
	checkpointLock = 121 // a checkpoint takes it before the write lock, and a recovery after it
)

// noteLock calls Options.Locking for an fcntl(F_SETLK).
func (l *loop) noteLock(c *call) {
	const size, startAt = 16, 8 // of the beginning of a struct flock, and of its l_start
	if l.options.Locking == nil {
		return
	}
	flock := c.read(c.arg(2), size)
	if len(flock) < size {
		return
	}
	start := binary.NativeEndian.Uint64(flock[startAt:])
	if start != writeLock && start != checkpointLock {
		return
	}
	database, isIndex := strings.CutSuffix(c.opened(0), "-shm")
	takes := binary.NativeEndian.Uint16(flock) == unix.F_WRLCK
	switch {
	case !isIndex:
	case start == checkpointLock:
		l.checkpoints[database] = takes
		if takes {
			l.options.Locking(database, LockedForUpkeep)
		}
	case l.checkpoints[database]:
	case takes:
		l.options.Locking(database, LockedForWriting)
	default:
		l.options.Locking(database, Unlocked)
	}
}
