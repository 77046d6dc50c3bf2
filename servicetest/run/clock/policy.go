package clock

// Mode is a way in which time passes for the program.
type Mode int

// The modes.
const (
	RealTime    Mode = iota
	TimersAlone      // the monotonic clock skips, so the program keeps the same time of day as the user's servers
	BothClocks       // the time of day skips too, also for mqlab's servers and for a simulated broker
)

// Purpose says why a wait wants time to pass. The more depends on that time, the further the program's clock may get
// ahead of the servers that keep real time.
type Purpose int

// The purposes.
const (
	NextTimer Purpose = iota // to reach the next poll or heartbeat sooner
	Shortcut                 // to shorten a wait that real time would end too
	Retry                    // to bring a message back from a delay queue
	Outage                   // to let the retries of a lasting failure run out
	Horizon                  // to give every timer its turn
)

// Facts is all that the choice of a mode depends on.
type Facts struct {
	TimersMove bool // mqlab can move the monotonic clock alone
	WallMoves  bool // it can move the time of day, and that has not endangered the user's data
	InStep     bool // every clock that the program uses skips along
	Worker     bool // a worker and its job queue must agree on the end of a lease
	SlowTimer  bool // the work of each message waits for a slow timer
	Leased     bool // that work sets or checks an expiry on one of the user's servers
	Expiring   bool // any request does so
	Opaque     bool // a request may do so unseen
	OwnBroker  bool // the broker's clock can skip
}

// Choose is the engine's only policy for the clock.
func (f Facts) Choose(p Purpose) Mode {
	if p == NextTimer {
		if f.TimersMove && !f.Worker {
			return TimersAlone
		}
		return RealTime
	}
	if f.InStep || f.mayRunAhead(p) {
		return BothClocks
	}
	return RealTime
}

// Skips reports whether time passes faster than real time for a purpose.
func (f Facts) Skips(p Purpose) bool { return f.Choose(p) != RealTime }

// MovesBroker reports whether the broker's clock skips along. It must not use up the retries of a message while a
// lease on one of the user's servers has yet to expire.
func (f Facts) MovesBroker(p Purpose) bool {
	switch {
	case !f.OwnBroker, f.Leased, f.Choose(p) != BothClocks:
		return false
	case p == Outage:
		return true
	}
	return !f.Opaque
}

// mayRunAhead reports whether the program's clock may skip although one of its servers keeps real time.
func (f Facts) mayRunAhead(p Purpose) bool {
	switch {
	case f.Worker, !f.WallMoves:
		return false
	case p == Retry:
		return !f.Expiring && !f.Opaque
	case p == Horizon, f.SlowTimer:
		return true
	case p == Outage:
		return !f.Leased
	}
	return false
}
