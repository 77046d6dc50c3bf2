package ledger

// This file has the engine's only definition of a program at rest.

// Sample is a single look at a program.
type Sample struct {
	Awake    bool // a thread runs, or waits for a processor, a disk or a DNS answer
	Calling  bool // a request waits for its answer, and is not a long poll
	Unread   bool // the proxy has yet to handle something that the program has sent
	Requests int  // counts the requests so far
}

// Meter tells rest from a program that only looks idle in a single sample, as it does while one thread wakes another.
// It counts samples and not time, because mqlab may be starved too. The zero value has seen nothing.
type Meter struct {
	quiet    int // samples in a row
	requests int
}

// Add takes a sample.
func (m *Meter) Add(s Sample) {
	switch {
	case s.Awake, s.Calling, s.Unread:
		m.quiet = 0
	case s.Requests != m.requests:
		m.quiet = 1
	default:
		m.quiet++
	}
	m.requests = s.Requests
}

// Lasted reports whether the program has been at rest for some intervals between samples.
func (m *Meter) Lasted(intervals int) bool { return m.quiet > intervals }

// Outdate notes that time has passed without a sample, so that another one must confirm the rest.
func (m *Meter) Outdate() { m.quiet = min(m.quiet, 1) }
