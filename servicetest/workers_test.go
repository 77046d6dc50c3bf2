//go:build linux && (amd64 || arm64)

package servicetest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net"
	"os"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/mqlab/mqlab/scenario/fault"
)

// worker takes jobs from a queue in Redis. Without a cause it is safe.
type worker struct {
	only   string       // selects the faults; empty: all
	strict fault.Hazard // counts for the verdict
	cause  cause
	run    func(jobQueue)
}

const lease = time.Hour

var workers = map[string]worker{
	"worker-idempotent": {run: func(q jobQueue) { q.each(q.acking(tryStore)) }},
	"worker-appends": {only: `before script "Finish`, cause: redone, run: func(q jobQueue) {
		q.each(q.acking(func(id string) error { appendLine("ledger", id); return nil }))
	}},
	"worker-without-lease": {only: "on delivery", cause: lost("never-returned"), run: func(q jobQueue) {
		for {
			markDone(idOf(must(q.BLPop(q.ctx, 0, "jobs").Result())[1]))
		}
	}},
	"worker-marks-first": {only: "before create case-#/done", cause: skipped, run: func(q jobQueue) {
		q.each(q.acking(func(id string) error {
			if claim(id) {
				markDone(id)
			}
			return nil
		}))
	}},
	"worker-does-not-await": {only: "before create case-#/done", cause: ackedEarly, run: func(q jobQueue) {
		q.each(q.acking(func(id string) error { go markDone(id); return nil }))
	}},
	"worker-swallows": {only: "error at", cause: lost("error-swallowed"), run: func(q jobQueue) {
		q.each(q.acking(func(id string) error { _ = tryStore(id); return nil }))
	}},
	"worker-parks": {only: "error at", strict: fault.Errors, run: func(q jobQueue) {
		q.each(q.onError(func(job string) { q.RPush(q.ctx, "jobs:failed", job) }))
	}},
	"worker-gives-up": {only: "error at", strict: fault.Errors, cause: lost("given-up"), run: func(q jobQueue) {
		q.each(q.onError(func(job string) { q.Publish(q.ctx, "trouble", job) }))
	}},
	"worker-checks-then-appends": {only: "slow", strict: fault.Slow, cause: duplicated("overran"), run: func(q jobQueue) {
		q.each(q.acking(appendOnce))
	}},
	"worker-renews": {only: "slow", strict: fault.Slow, run: func(q jobQueue) {
		q.lease = time.Minute
		q.each(func(job string) {
			defer q.renew(job)()
			q.acking(appendOnce)(job)
		})
	}},
	"worker-circles": {only: "truncated", strict: fault.Malformed, cause: cause{"circles", hangs.outcome}, run: func(q jobQueue) {
		q.lease = must(time.ParseDuration(cmp.Or(os.Getenv("LEASE"), "1m")))
		q.each(func(job string) {
			if json.Valid([]byte(job)) {
				q.acking(tryStore)(job)
			}
		})
	}},
	"worker-holds-a-lock": {only: "on delivery", run: func(q jobQueue) {
		if !must(q.SetNX(q.ctx, "leader", 1, lease).Result()) {
			check(errors.New("another instance has the lock"))
		}
		q.each(q.acking(tryStore))
	}},
	"worker-fails-late-in-its-start": {only: "before create case-#/done", cause: crashLoop, run: func(q jobQueue) {
		check(q.LLen(q.ctx, "jobs").Err())
		failIfInterrupted()
		q.each(q.acking(storeWithMarker))
	}},
	"worker-with-expiring-rows": {only: "on delivery", run: func(q jobQueue) {
		q.each(q.acking(func(id string) error { return q.Set(q.ctx, "done:"+id, 1, 2*lease).Err() }))
	}},
	"worker-cleans-up": {only: `before script "Finish`, cause: lost("redone"), run: func(q jobQueue) {
		q.each(q.acking(func(id string) error {
			if os.Remove("done/"+id) == nil { // takes the file for the remains of a failed attempt
				return nil
			}
			return tryStore(id)
		}))
	}},
	"worker-requeues-in-two-steps": {only: "before create case-#/done", cause: lost("never-returned"), run: func(q jobQueue) {
		for job, err := q.LPop(q.ctx, "working").Result(); err == nil; job, err = q.LPop(q.ctx, "working").Result() {
			q.RPush(q.ctx, "jobs", job)
		}
		for {
			job := must(q.BLMove(q.ctx, "jobs", "working", "LEFT", "RIGHT", 0).Result())
			markDone(idOf(job))
			q.LRem(q.ctx, "working", 1, job)
		}
	}},
	"worker-pops-an-id": {only: "while fetching", cause: lost("never-returned"), run: func(q jobQueue) {
		q.eachID(func() string { return q.LPop(q.ctx, "ids").Val() })
	}},
	"worker-moves-an-id": {only: "while fetching", run: func(q jobQueue) {
		q.eachID(func() string { return q.LMove(q.ctx, "ids", "working", "LEFT", "LEFT").Val() })
	}},
	"worker-pops-a-key": {only: "before", cause: lost("never-returned"), run: func(q jobQueue) {
		for {
			markDone(contentOf(idOf(must(q.BLPop(q.ctx, 0, "jobs").Result())[1])))
		}
	}},
	"worker-leases-a-key": {only: "before", run: func(q jobQueue) {
		q.each(q.acking(func(key string) error { return tryStore(contentOf(key)) }))
	}},
	"worker-swallows-in-the-queue": {only: "error at", cause: lost("error-swallowed"), run: func(q jobQueue) {
		q.each(q.acking(func(id string) error {
			err := tryStore(id)
			q.Eval(q.ctx, "-- Pay\nredis.call('SADD', 'paid', ARGV[1])", nil, id)
			return err
		}))
	}},
	"worker-works-in-the-queue": {only: "connection cut", cause: redone, run: func(q jobQueue) {
		q.eachMoved(func(id string) { check(q.RPush(q.ctx, "done", id).Err()) })
	}},
	"worker-requeues-at-start": {only: "slow", cause: duplicated("raced"), run: func(q jobQueue) {
		// The worker reconnects while it rests, so its login looks like a poll.
		q.Client = redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS"), MaxRetries: -1, ConnMaxLifetime: time.Minute})
		check(q.Eval(q.ctx, keepBusy, nil).Err()) // a worker that waits for its server has not finished its start
		q.eachMoved(func(id string) { check(appendOnce(id)) })
	}},
	"worker-calls-out": {only: "on delivery", run: func(q jobQueue) {
		if c, err := new(net.Dialer).DialContext(q.ctx, "tcp", os.Getenv("OTHER")); err == nil {
			check(c.Close())
		}
		q.each(q.acking(tryStore))
	}},
}

// jobQueue is a list of jobs, and a set of their leases.
type jobQueue struct {
	*redis.Client
	ctx   context.Context
	lease time.Duration
}

func openJobQueue() jobQueue {
	return jobQueue{redis.NewClient(&redis.Options{Addr: os.Getenv("REDIS"), Username: os.Getenv("LOGIN"), Password: os.Getenv("LOGIN"), MaxRetries: -1}), context.Background(), lease}
}

// keepBusy occupies Redis for longer than mqlab waits for an ordinary reaction.
const keepBusy = `local function now() local t = redis.call('TIME') return t[1] + t[2] / 1e6 end
local began = now()
repeat until now() > began + 1.5
return 1`

const fetchJob = `-- Fetch a job
local now = redis.call('TIME')[1]
local job = redis.call('ZRANGEBYSCORE', 'leases', 0, now)[1] or redis.call('LPOP', 'jobs')
if job then redis.call('ZADD', 'leases', now + ARGV[1], job) end
return job`

func (q jobQueue) each(handle func(job string)) {
	for {
		if job, err := q.Eval(q.ctx, fetchJob, nil, q.lease.Seconds()).Text(); err == nil {
			handle(job)
		} else {
			time.Sleep(time.Second)
		}
	}
}

// eachMoved has no leases. A new worker requeues all jobs that any worker has begun.
func (q jobQueue) eachMoved(work func(id string)) {
	for q.LMove(q.ctx, "working", "jobs", "LEFT", "RIGHT").Err() == nil {
		continue
	}
	for {
		if job := q.BLMove(q.ctx, "jobs", "working", "LEFT", "RIGHT", time.Second).Val(); job != "" {
			work(idOf(job))
			check(q.LRem(q.ctx, "working", 1, job).Err())
		}
	}
}

// storeJob is the script of a queue that lists only the IDs of its jobs.
const storeJob = `"local id = redis.call('INCR', 'id'); redis.call('HSET', 'bodies', id, ARGV[1]); redis.call('RPUSH', 'ids', id)"`

// eachID notes each ID as taken before it reads the job, in the same hash as its heartbeat. A new worker
// first requeues the taken IDs.
func (q jobQueue) eachID(next func() string) {
	for _, id := range append(q.LRange(q.ctx, "working", 0, -1).Val(), q.HGet(q.ctx, "worker", "job").Val()) {
		q.LPush(q.ctx, "ids", id)
	}
	for ; ; time.Sleep(20 * time.Millisecond) {
		q.HSet(q.ctx, "worker", "seen", time.Now().Unix())
		if id := next(); id != "" {
			q.HSet(q.ctx, "worker", "job", id)
			markDone(idOf(must(q.HGet(q.ctx, "bodies", id).Result())))
			q.LRem(q.ctx, "working", 0, id)
			q.HDel(q.ctx, "worker", "job")
		}
	}
}

func idOf(job string) string {
	var body struct{ ID string }
	_ = json.Unmarshal([]byte(job), &body) // a malformed job has no ID
	return body.ID
}

// ack hides the job's number, as the acks of most frameworks do.
func (q jobQueue) ack(job string) {
	const script = "-- Finish a job\nredis.call('ZREM', 'leases', string.reverse(ARGV[1]))"
	backwards := []byte(job)
	slices.Reverse(backwards)
	q.Eval(q.ctx, script, nil, backwards)
}

// acking acknowledges a job after its work, and parks a malformed job. A failed job keeps its lease.
func (q jobQueue) acking(work func(id string) error) func(string) {
	return func(job string) {
		if idOf(job) == "" {
			q.RPush(q.ctx, "jobs:failed", job)
		} else if work(idOf(job)) != nil {
			return
		}
		q.ack(job)
	}
}

func (q jobQueue) onError(react func(job string)) func(string) {
	return func(job string) {
		if tryStore(idOf(job)) != nil {
			react(job)
		}
		q.ack(job)
	}
}

// renew keeps the lease of a job until stop is called.
func (q jobQueue) renew(job string) (stop func()) {
	ctx, stop := context.WithCancel(q.ctx)
	go func() {
		for ; ctx.Err() == nil; time.Sleep(q.lease / 4) {
			q.ZAddXX(ctx, "leases", redis.Z{Member: job, Score: float64(time.Now().Add(q.lease).Unix())})
		}
	}()
	return stop
}
