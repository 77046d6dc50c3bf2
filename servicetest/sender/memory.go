package sender

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/tracer"
)

// This part of the package spares a test the repeated runs of the command that sends its jobs. Each experiment sends the same
// numbers, and the command often starts a whole runtime only to make a few requests to Redis.
//
// A run of the command is recorded as a take. Once two takes agree, mqlab makes their requests itself, with the present
// time and new IDs. Whatever the takes do not cover is left to the command, even in the middle of a replay.
//
// # Blind spots
//
//   - A command that sends a signal, lists a folder, or only checks or touches a file is replayed without that.
//   - A replay leaves out the command's pauses, and a time that is rounded to a unit such as a week may be stale.

// Replayable is the command for one message in one world.
type Replayable struct {
	Line string
	// Run runs the command. It calls adjust before each start, and returns the files that were mapped for writing.
	Run func(ctx context.Context, adjust func(*tracer.Options)) (mapped []string, _ error)
	// Way returns the address to dial for a server.
	Way   func(server string) string
	Files confine.View
	// Provided reports whether a file is one of mqlab's own, which each run gets anew.
	Provided func(path string) bool
	Now      func() time.Time
}

// Replays holds what the commands of a test have done. All its worlds share it. The zero value is ready to use.
type Replays struct {
	// Replayed is called after each message that was sent without the command. It may be nil.
	Replayed func()

	mu      sync.Mutex
	givenUp bool
	lasted  time.Duration // the latest take
	lines   map[string]evidence
	uuids   map[string]bool // those that the commands have generated
}

// evidence is what the takes of one command line have shown. All of them have made the same requests.
type evidence struct {
	first   *take
	files   files      // that the latest take has read
	answers [][]string // of each take, as patterns
	steady  bool       // two takes have had the same answers
	varied  calendar   // the parts in which the time of a take has differed from that of the first
}

// covers reports whether the command would do now what it did in its takes.
func (e evidence) covers(c Replayable) bool {
	if !e.steady {
		return false
	}
	untried := differing(e.first.began, c.Now()) &^ e.varied
	return untried == 0 && e.files.unchanged(c.Files)
}

// expects reports whether a take has begun with these answers.
func (e evidence) expects(answers []string) bool {
	return slices.ContainsFunc(e.answers, func(known []string) bool { return slices.Equal(known[:len(answers)], answers) })
}

// Send has the effects of the command, with or without running it.
func (m *Replays) Send(ctx context.Context, c Replayable) error {
	m.mu.Lock()
	e, givenUp := m.lines[c.Line], m.givenUp
	m.mu.Unlock()
	switch {
	case givenUp:
		_, err := c.Run(ctx, nil)
		return err
	case !e.covers(c):
		return m.record(ctx, c)
	}
	r, err := openReplay(ctx, c, e)
	if err != nil { // the command reports it in its own words
		return m.record(ctx, c)
	}
	defer r.server.close()
	switch whole, err := r.play(ctx); {
	case err != nil:
		return err
	case !whole:
		return r.handOver(ctx, m.record)
	case m.Replayed != nil:
		m.Replayed()
	}
	return nil
}

// Spared returns the time that a replay saves. Any message may need that time, however quick the previous one was.
func (m *Replays) Spared() time.Duration {
	if m == nil {
		return 0
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.lasted
}

// record runs the command, and learns from it. A command that has once done something else is never replayed again, for
// any message.
func (m *Replays) record(ctx context.Context, c Replayable) error {
	r := newRecorder(c)
	mapped, err := c.Run(ctx, r.attach)
	if err != nil || r.starts > 1 { // an earlier start has looked for its server in vain
		return err
	}
	t, replayable := r.take()
	m.mu.Lock()
	defer m.mu.Unlock()
	if !replayable || len(mapped) > 0 || !m.add(c.Line, t) {
		m.givenUp, m.lasted = true, 0
	}
	return nil
}

// add reports whether a take agrees with the earlier ones. It needs the lock.
func (m *Replays) add(line string, t *take) bool {
	if m.lines == nil {
		m.lines, m.uuids = map[string]evidence{}, map[string]bool{}
	}
	for _, id := range t.values.ids(randomUUID, replyAddress) {
		if m.uuids[id] { // so it is not random
			return false
		}
		m.uuids[id] = true
	}
	e := m.lines[line]
	if e.first == nil {
		e.first = t
	}
	if t.server != e.first.server || !slices.Equal(t.requestPatterns(), e.first.requestPatterns()) {
		return false
	}
	if answers := t.answerPatterns(); e.expects(answers) {
		e.steady = true
	} else {
		e.answers = append(e.answers, answers)
	}
	e.files, e.varied = t.files, e.varied|differing(e.first.began, t.began)
	m.lines[line], m.lasted = e, t.lasted
	return true
}

// calendar has a bit for each part of a date and a time. A request may hold such a part alone, such as the day, and that
// shows only between two takes on different days.
type calendar uint

func differing(a, b time.Time) (parts calendar) {
	const layouts = "05 04 15 02 01 2006"
	for _, zone := range []*time.Location{time.UTC, time.Local} {
		for layout := range strings.FieldsSeq(layouts) {
			parts <<= 1
			if a.In(zone).Format(layout) != b.In(zone).Format(layout) {
				parts |= 1
			}
		}
	}
	return parts
}
