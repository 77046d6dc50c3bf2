package run

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

// upkeep finds the records that a worker keeps about itself in the Redis of its queue, whatever their names. It is safe
// for concurrent use.
type upkeep struct {
	mu sync.Mutex
	// heartbeats holds the keys that a worker without a job has written, and that name its process. A key is false once a
	// write to it has mentioned a job.
	heartbeats map[string]bool
	zeros      map[tally]int // how often a worker without a job has added 0
}

// tally is a family of counters in the hands of one instance.
type tally struct {
	family   string
	instance int
}

// writer describes the instance behind a request.
type writer struct {
	instance, pid int
	idle          bool // it has no job
}

// noteUpkeep takes each request of the program.
func (r *running) noteUpkeep(i *ledger.Instance, m moment.Moment, ops []operation.Operation) {
	if m.Redis && r.Profile.Source.Jobs {
		by := writer{instance: i.ID, pid: cmp.Or(m.Worker, i.Process.PID()), idle: !ledger.Locked(r.Ledger, i.InHand)}
		r.upkeep.note(by, m, ops)
	}
}

func (u *upkeep) note(by writer, m moment.Moment, ops []operation.Operation) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.zeros == nil {
		u.heartbeats, u.zeros = map[string]bool{}, map[tally]int{}
	}
	for _, op := range ops {
		if !op.Writes() || len(op.Args) == 0 {
			continue
		}
		key, withoutJob := op.Args[0], by.idle && m.Numbers == nil
		switch _, known := u.heartbeats[key]; {
		case !hasNumber(key, by.pid):
		case m.Numbers != nil:
			u.heartbeats[key] = false
		case withoutJob && !known:
			u.heartbeats[key] = true
		}
		if withoutJob && addsZero(op) {
			u.zeros[tally{store.Family(key), by.instance}]++
		}
	}
}

func hasNumber(key string, number int) bool {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return slices.Contains(strings.FieldsFunc(key, isSeparator), strconv.Itoa(number))
}

func addsZero(op operation.Operation) bool {
	return strings.Contains(op.Text, "INCRBY") && op.Args[len(op.Args)-1] == "0"
}

// tallies returns the families of the counters into which a timer empties a count from memory. A single 0 may only
// have created its key.
func (u *upkeep) tallies() (families []string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for t, times := range u.zeros {
		if times > 1 && !slices.Contains(families, t.family) {
			families = append(families, t.family)
		}
	}
	return families
}

// isHeartbeat reports whether a key only says that a process is alive, and expires after its end.
func (u *upkeep) isHeartbeat(key store.Row) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return key.Expires && u.heartbeats[key.Values["key"]]
}

// addQueueKeys adds the changes in the Redis of a job queue, without the worker's own records. A queue's statistics look
// exactly like a total that the user's code keeps in memory, so such a counter rules out SAFE until the user ignores it.
func (r *running) addQueueKeys(f *Look, place compare.TableID, t compare.Table) {
	if slices.Contains(r.known.Tallies, place.Name) {
		const why = "the worker keeps adding to it even without a job, so it may be a statistic of the job queue"
		f.Gaps = append(f.Gaps, history.Gap{Place: place.Name, Why: why})
		return
	}
	if slices.ContainsFunc(t.After, r.upkeep.isHeartbeat) {
		f.Queues = append(f.Queues, store.Namespace(place.Name))
		t.After = slices.DeleteFunc(slices.Clone(t.After), r.upkeep.isHeartbeat)
	}
	if len(t.Before)+len(t.After) > 0 {
		f.Tables.Add(place, t)
	}
}
