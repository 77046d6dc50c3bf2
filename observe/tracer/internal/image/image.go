// Package image freezes a traced process for good, and makes running copies of it with all its threads. A plain fork(2)
// keeps only one thread, and shares the open files.
//
// Freeze, Spawn and Revive use ptrace, so they must run on the thread that traces the process. They exist only on
// Linux for x86-64.
//
// # Blind spots
//
//   - A copy of a thread lacks its name, its priority and its choice of processors.
//   - A mutex with priority inheritance still names the frozen thread as its owner, so a thread that waits for it hangs.
package image

// Input is a path that a process has looked at.
type Input struct {
	Path   string
	Listed bool // the process has read the names in that folder
}
