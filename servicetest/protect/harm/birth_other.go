//go:build !linux

package harm

import "time"

// birth is never called here, because only Linux can trace a program.
func birth(string) time.Time { return time.Time{} }
