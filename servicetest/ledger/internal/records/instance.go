package records

import (
	"cmp"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/jobs"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/requests"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/work"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Instance is one start of the program.
type Instance struct {
	ID      int // from 1
	Process launch.Process
	Started time.Time
	Relayed bool           // the instance's connections to its servers lead through mqlab
	Stacks  *launch.Stacks // mostly nil

	// The remaining fields change under the ledger's lock.
	Reaped   bool // the instance has ended, and the broker has its last commands
	Killed   bool // by a fault, or before it could do harm
	Stopping bool // by a fault
	Retiring bool // stopped in order, which is no fault
	Ahead    bool // the instance's clock has skipped, and the clocks of its servers have not
	Skewed   bool // the instance's clock is ahead of the machine's
	Used     bool // the instance has got a message
	Ready    bool // the instance has subscribed to the source, or waits in its group for a partition
	Assigned bool // the instance reads the source
	// Worn is the hazard of a fault that may have left the instance with a broken connection or stale memory.
	Worn          fault.Hazard
	StopsAtAck    bool          // it gets the stop signal right after its next ack
	Stale         bool          // an outage may have left broken connections in its pools
	Nudged        time.Duration // how far its timers have moved without the wall clock
	Subscriptions int
	Requests      int         // to a job queue
	Startup       moment.Line // the changes before the first subscription
	Rewrites      moment.Line // changes about earlier messages before the subscription
	Output        launch.Tail
	PrintedAtWork bool        // Output goes on after the first message
	AtWork        launch.Tail // that part of Output

	startup  time.Duration // until Ready
	severed  time.Time     // zero once the instance has subscribed again
	frozen   bool
	answered bool // a request to the instance has succeeded
	handler  work.Handler
	worker   *jobs.Worker
	decoder  requests.Decoder
	ports    map[uint16]uint16 // on which the instance listens, by the port that it has asked for
}

// Ended reports whether all processes of the instance have ended.
func (i *Instance) Ended() bool {
	select {
	case <-i.Process.Done():
		return true
	default:
		return false
	}
}

func (i *Instance) kill() {
	i.Process.Kill()
	i.Killed = true
}

func (r *Records) killAll() {
	for _, i := range r.Instances {
		if !i.Ended() {
			i.kill()
		}
	}
}

// InHand reports whether the instance has one of the test's messages, and has yet to settle it. It needs the lock.
func (i *Instance) InHand() bool { return len(i.handler.Hand) > 0 }

// Serves reports whether the instance can be given a request. It needs the lock.
func (i *Instance) Serves() bool {
	leaving := i.Killed || i.Stopping
	if leaving || i.frozen {
		return false
	}
	return i.Ready && !i.Ended()
}

func (i *Instance) starting() bool { return i.Subscriptions == 0 }

// Frozen reports whether a fault has stopped all threads of the instance. It needs the lock.
func (i *Instance) Frozen() bool { return i.frozen }

// Idle reports whether all threads of the instance sleep.
func (i *Instance) Idle() bool {
	idle, _ := i.Process.Idle()
	return idle
}

// Latest returns the instance that started last, or nil.
func (r *Records) Latest() *Instance {
	if len(r.Instances) == 0 {
		return nil
	}
	return r.Instances[len(r.Instances)-1]
}

// Started adds an instance.
func (r *Records) Started(i *Instance) {
	i.ID, i.Started, i.Skewed = len(r.Instances)+1, r.now(), r.Clocks.Skewed
	i.handler.Ended, i.worker = i.Ended, jobs.NewWorker(&r.Queue, &i.handler)
	i.decoder = r.requests.NewDecoder()
	r.Instances = append(r.Instances, i)
	if t := r.Current; t.Struck() && t.Timeline.Restart == 0 {
		t.Timeline.Restart = i.ID
	}
}

// ready notes that an instance without a subscription can be given messages.
func (r *Records) ready(i *Instance) {
	i.Subscriptions, i.Ready, i.Assigned = 1, true, true
	r.Contact.Subscribed = true
	i.startup = cmp.Or(i.startup, timing.Since(r.config.Clock, i.Started))
	r.Touch()
}

// FastestStart returns the shortest time in which an instance has subscribed, or 0.
func (r *Records) FastestStart() (fastest time.Duration) {
	for _, i := range r.Instances {
		if i.startup > 0 {
			fastest = min(i.startup, cmp.Or(fastest, i.startup))
		}
	}
	return fastest
}

// Starting returns the time in which any instance was on its way to being ready.
func (r *Records) Starting() (sum time.Duration) {
	var covered time.Time
	for _, i := range r.Instances {
		if ready := i.Started.Add(i.startup); ready.After(covered) {
			sum, covered = sum+min(i.startup, ready.Sub(covered)), ready
		}
	}
	return sum
}
