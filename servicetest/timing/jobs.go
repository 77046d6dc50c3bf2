package timing

import (
	"cmp"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
)

// How long the engine waits for a lease.
const (
	// SkippedWait is the default bound with a clock that skips.
	SkippedWait = history.LongestLease
	// RealWait is the default bound in real time.
	RealWait = 2 * time.Minute
	// leasePercent lengthens a measured lease. A sweeper may just have missed the job.
	leasePercent = 50
	// Tail follows the longest wait of a last look.
	Tail = 5 * time.Minute
	// ClosingSkips is the number of short skips at the end of a last look. The last long skip sets off the scheduled
	// jobs, and a worker such as Celery may acknowledge those only at its next tick.
	ClosingSkips = 2
	// usualAttempts is the default limit of SQS's redrive policy.
	usualAttempts = 10
	// CopyWait is the wait for the second copy of a job, which the queue may have dropped.
	CopyWait = 10 * time.Second
	// SkippedWatch and RealWatch are how long a resting worker is watched to learn its polls.
	SkippedWatch = time.Hour
	RealWatch    = 2500 * time.Millisecond
)

// AddingJobs bounds the time for which a worker is held while its own program adds jobs. It is shorter than a usual lease.
const AddingJobs = healthyWork

// AbandonedCall returns how long a command may still wait for the program after a fault has struck.
func AbandonedCall(usual time.Duration) time.Duration { return Reaction + slack*usual }

// How the clock skips.
const (
	// leastSkip and skipShare make each skip a part of the time that has passed, so that timers keep
	// their order. A single leap would let a marker of an hour expire before a lease of a minute.
	leastSkip = 2 * time.Second
	skipShare = 4
	// leastCreep and creepShare do the same while a handler is held. A thread that renews the lease
	// must get its turn several times in each lease.
	leastCreep = time.Second
	creepShare = 32
	// LongestOverrun bounds the skip for a broker's lease. Kafka refuses a timestamp that is an hour ahead.
	LongestOverrun = 30 * time.Minute
	// SweeperWait is the time that skips for a timer or a lease whose length is unknown.
	SweeperWait = 10 * time.Minute
	// usualSilence and silenceShare bound a skip by the time after which a client takes its broker for dead.
	usualSilence = 30 * time.Second
	silenceShare = 3
	// Hurry is the skip for a consumer that only waits for its own timers. HurryEvery leaves the broker
	// the time to answer before a request times out.
	Hurry      = time.Second
	HurryEvery = 40 * time.Millisecond
	// LongestHandshake bounds the wait for the first answer on a connection. A fault may withhold that answer.
	LongestHandshake = slack * Reaction
	// ServersReact bounds the wait for the servers after a skip. A server may never sleep.
	ServersReact = 100 * time.Millisecond
)

// How the engine knows that no job is running.
const (
	// workerQuiet is the silence of a worker that has started, or has finished its jobs.
	workerQuiet = 40 * time.Millisecond
	// FirstQuiet is the silence after the first start, in which a worker may still create its queue.
	// SecondQuiet is the same for a second worker.
	FirstQuiet  = 400 * time.Millisecond
	SecondQuiet = 100 * time.Millisecond
	// MostJobSteps bounds the different moments that count as movement after a delivery.
	MostJobSteps = 2000
)

// Skip returns the next skip of a wait in which some time has passed.
func Skip(passed time.Duration) time.Duration {
	return max(leastSkip, passed/skipShare).Truncate(time.Second)
}

// NearLease bounds a skip, so that a job comes back before a marker expires that lives a little longer.
// The measured lease is up to a skip too long.
func NearLease(p *history.Profile, passed time.Duration) time.Duration {
	lease := p.Jobs.Lease
	if passed > lease {
		return p.Clock.Wait + Tail
	}
	return max(leastSkip, lease/creepShare, lease-lease/skipShare-passed).Truncate(time.Second)
}

// Stride is Skip for a consumer, whose client must exchange a heartbeat with the broker between two skips.
func Stride(p *history.Profile, passed time.Duration) time.Duration {
	longest := cmp.Or(p.Subscription.Silence, usualSilence) / silenceShare
	return max(time.Second, min(Skip(passed), longest).Truncate(time.Second))
}

// Creep is Skip while a handler is held.
func Creep(passed time.Duration) time.Duration {
	return max(leastCreep, passed/creepShare).Truncate(time.Second)
}

// BeforeStart returns the skip before a worker starts again that has ended so often at its start.
func BeforeStart(ends int) time.Duration { return leastSkip << min(2*ends, 14) }

// Return returns the wait for a finished job that may come back.
func Return(p *history.Profile) time.Duration {
	if lease := p.Jobs.Lease; lease > 0 {
		return min(p.Clock.Wait, lease+lease*leasePercent/100+leastSkip)
	}
	return p.Clock.Wait
}

// Overrun returns how long a handler is held at most. renews says that its process still talks to the queue.
// A longer hold would need skips that pass over the renewals.
func Overrun(p *history.Profile, renews bool) time.Duration {
	switch lease := p.Jobs.Lease; {
	case p.Subscription.Lease > 0:
		return min(p.Clock.Wait, p.Subscription.Lease, LongestOverrun)
	case !renews && p.Clock.Skips && p.Source.Jobs:
		return p.Clock.Wait
	case lease > 0:
		return min(p.Clock.Wait, periods*lease+leastSkip)
	}
	return min(p.Clock.Wait, SweeperWait)
}

// Linger returns the time in which a worker would come from its first change to the end of its job.
func Linger(p *history.Profile) time.Duration {
	return LeastQuiet + slack*p.One.WorkSince(firstChange(p))
}

// firstChange returns a position in the line of a job, or -1.
func firstChange(p *history.Profile) int {
	for i, m := range p.One {
		if m.Changes() {
			return i
		}
	}
	return -1
}

// jobTime returns the time from the delivery of a job to the end of its work.
func jobTime(p *history.Profile) time.Duration { return p.One.WorkSince(0) }

// OfWorker returns the window for the worker of a job queue. fetched is the time from the latest
// delivery to the latest movement. A job that is done may be running a second time, and a skip
// would end the timeouts of an unfinished job.
func (w Window) OfWorker(p *history.Profile, hasJob bool, fetched time.Duration) Window {
	if !hasJob {
		return Window{Complete: workerQuiet, Missing: workerQuiet}
	}
	w.Complete = max(w.Complete, workerQuiet, withMargin(jobTime(p))-fetched)
	w.Missing = max(w.Missing, Promptly, slack*jobTime(p))
	return w
}
