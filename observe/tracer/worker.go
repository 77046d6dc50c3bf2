//go:build linux && (amd64 || arm64)

package tracer

// worker returns a thread's process if an ancestor of that process has connected to the broker,
// and otherwise 0. Such a process can die without the broker noticing.
func (l *loop) worker(thread int) int {
	pid := l.threads[thread]
	for ancestor := pid; ancestor != l.pid && l.threads[ancestor] != 0; {
		if ancestor = number(statusOf(ancestor), "PPid:"); l.clients[ancestor] {
			return pid
		}
	}
	return 0
}
