// Package run performs a single run of the program: it starts it, sends messages, may inject a fault, and records what
// happens. The packages below this one are the parts of such a run.
//
// Read script.go and recording.go first, and then play.go.
package run

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/protect/older"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/instance"
	"github.com/mqlab/mqlab/servicetest/run/output"
	"github.com/mqlab/mqlab/servicetest/run/probes"
	"github.com/mqlab/mqlab/servicetest/run/request"
	"github.com/mqlab/mqlab/servicetest/run/wait"
	"github.com/mqlab/mqlab/servicetest/sources"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// World is a private world that serves one run after another; see sandbox.Sandbox.
type World interface {
	// Enter calls use with the environment of a new run.
	Enter(ctx context.Context, use func(context.Context, Environment) error) error
	// Ahead returns how far the world's clock is ahead of the machine's.
	Ahead() time.Duration
	// Changes lists what differs from the snapshot, and Lists reports whether that covers what is sent to a target.
	Changes(context.Context) (store.Difference, error)
	Lists(target string) bool
	// Holds reports whether a server lies inside the world, and whether it has a copy of the user's data.
	Holds(server string) (inside, copied bool)
	AdvanceSequences(ctx context.Context, steps func() int64) (moved []int64, _ error)
	AdvanceCounter(ctx context.Context, server, database, key string, by int64) error
	HoldRows(ctx context.Context, server, database string, tables []string, during func() error) error
}

// Environment is what a world gives to a single run.
type Environment struct {
	Scenario *scenario.Scenario // has a test
	Setup    history.Setup      // without Probes and ByCommand, which the scenario has
	Source   sources.Source
	SentWord history.Word // logs a sent message
	// Open opens the proxy, whose connections report to a watcher.
	Open  func(context.Context, wire.Watcher) (instance.Launcher, error)
	Clock timing.Clock
	Time  clock.Time  // of the program; nil for real time
	Fence clock.Fence // knows the servers that mqlab runs
	// Read returns the rows of a probe, and Check the error of one that can never work. Check may be nil.
	Read  func(context.Context, scenario.Probe) ([]string, error)
	Check func(context.Context, scenario.Probe) error
	// Call makes a request of the scenario.
	Call func(context.Context, scenario.Fixture, request.Guide) error
	// Reserve returns the first of some unused message numbers. It is nil if all runs send the same numbers.
	Reserve  func(count int64) (int64, error)
	Earlier  []string // the numbers that earlier tests have sent
	Progress func(progress.Progress)
	Hide     func(string) string // replaces the secrets in a text before it is cut or becomes a name; may be nil
	Began    time.Time           // before the servers and their set-up; older files are the user's
	Shared   *Shared
}

// Shared is what all runs of a test add to while they go on. Unlike Knowledge it is never saved, because it holds the
// user's data. It is safe for concurrent use.
type Shared struct {
	Probed probes.Files
	older  atomic.Pointer[older.Catalog]
}

// Filter hides secrets, and the copied texts that the runs have read.
func (s *Shared) Filter(secrets func(string) string) output.Filter {
	return output.Filter{Secrets: secrets, Older: s.older.Load()}
}

// perform carries out a task in a world as it is. After an obstacle or an interruption, it returns both the error and
// the recording so far. learned gets what the run knows at its end, and may be nil.
func perform(ctx context.Context, w World, k Knowledge, s Script, learned *Knowledge, task func(*running, context.Context) error) (Recording, error) {
	r := &running{world: w, known: k, recording: Recording{Script: s}, watch: newWatch(), next: k.First, episodes: map[string]int{}}
	err := w.Enter(ctx, func(ctx context.Context, env Environment) (err error) {
		r.numbers, env.Reserve = numbers{reserve: env.Reserve, sent: map[int64]int64{}}, r.reserve
		r.env = env
		if err := r.assemble(); err != nil {
			return err
		}
		if err = r.connect(ctx); err == nil {
			err = task(r, ctx)
		}
		if mayBeShown := err != nil || learned != nil; mayBeShown { // it takes long to hide the secrets in a large output
			r.recording.Clues = r.clues()
		}
		r.finish(ctx)
		r.recording = r.numbers.asScripted(r.recording)
		if learned != nil {
			var unsaved error
			*learned, unsaved = r.knowledge()
			learned.Profile, err = r.recording.History.Profile, cmp.Or(err, unsaved)
		}
		return cmp.Or(ctx.Err(), err)
	})
	return r.recording, err
}

// reserve returns the number of the script's next message. The feeder asks for one number at a time.
func (r *running) reserve(int64) (int64, error) {
	number, err := r.numbers.of(r.next)
	r.episodes[fmt.Sprint(number)] = len(r.recording.Looks)
	r.next++
	return number, err
}

func (r *running) connect(ctx context.Context) error {
	r.began, r.ahead = r.now(), r.world.Ahead()
	if r.known.Surveyed() {
		r.Done.NoteQueue(r.queue())
		if err := r.Done.Load(r.known.Footprint); err != nil {
			return err
		}
	}
	r.adoptPace()
	if err := r.Supervisor.Connect(ctx); err != nil {
		return err
	}
	return r.establishGroups(ctx)
}

// adoptPace shortens the program's polls at the pace Long, where no real wait lets a long poll end before the skips.
func (r *running) adoptPace() {
	if r.restorePolls != nil {
		r.restorePolls()
		r.restorePolls = nil
	}
	if r.recording.Script.Pace == wait.Long {
		r.restorePolls = r.Clock.ShortenPolls()
	}
}

// establishGroups gives the program's groups an offset in each partition, as they have in production. Each run has a new
// broker, where a client that starts at the latest offset would skip messages after any crash. A separate fault tries that.
func (r *running) establishGroups(ctx context.Context) error {
	topic, commits := r.Source.(grouped)
	if !r.known.Starts.HasStarted || !commits {
		return nil
	}
	others := slices.DeleteFunc(slices.Clone(r.known.Groups), func(g wire.Subscription) bool { return r.Profile.Source.Is(g.To) })
	if err := topic.Establish(ctx, others); err != nil {
		return err
	}
	if !r.known.Surveyed() { // the survey must see where the tested group begins
		return nil
	}
	return topic.Discard(ctx) // the topic is still empty
}

// grouped is a source whose groups commit offsets.
type grouped interface {
	sources.Discarder
	Establish(context.Context, []wire.Subscription) error
}

func (r *running) now() time.Time { return r.Clock.Now().Add(r.world.Ahead()) }

func (r *running) skipped() time.Duration { return r.world.Ahead() - r.ahead }

// faultless returns the trial of the messages that no fault meets.
func (r *running) faultless() *ledger.Trial { return ledger.Trials(r.Ledger)[0] }

// finish ends the run. The world is restored before its next use, so the program needs no orderly end.
func (r *running) finish(ctx context.Context) {
	rec, h := &r.recording, r.Recorder.History()
	r.Supervisor.NoteConnections(&h.Course)
	rec.History, rec.Skipped, rec.Sent = h, r.skipped(), r.sent()
	for _, i := range ledger.Read(r.Ledger, func(records *ledger.Records) []*ledger.Instance { return records.Instances }) {
		if !i.Ended() {
			i.Process.Kill()
		}
	}
	r.close(ctx)
	rec.Output = r.complete(h)
	r.Recorder.AddRecovery(h, len(h.Trials)-1)
}

// beforeFollowUp looks at the stores before a further message can repair them, and reports whether to send it.
func (r *running) beforeFollowUp(ctx context.Context, t *ledger.Trial) (bool, error) {
	if rec := &r.recording; rec.Script.NoFollowUp || rec.Early != nil {
		return !rec.Script.NoFollowUp, nil
	}
	look, err := r.look(ctx)
	if err == nil {
		err = r.Invariants.EndPeriod(ctx, t, false)
		r.recording.Early = &EarlyLook{Look: look, BreaksInvariant: r.Invariants.Broken()}
	}
	return err == nil, err
}
