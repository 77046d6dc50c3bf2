package run

import (
	"context"
	"path/filepath"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// watch follows the program's changes. The tracer reports them from its own goroutines.
type watch struct {
	mu        sync.Mutex
	files     map[string]bool // the general names of those that the program has changed since its first start
	ever      map[string]bool // the same, from the beginning of the run
	removed   map[string]bool // or renamed, at any time
	moved     []string        // the paths to which the program has renamed the file of a message
	logs      map[string]bool
	servers   map[string]bool // to which the program has sent anything since its first start
	threads   map[int]bool
	last      map[string]change // by the number of a message
	settling  bool
	following bool
	looks     []lookOnTheWay
	kinds     map[string]bool // of the changes since follow
	afterNew  bool            // the latest change was the first of its kind

	looking sync.Mutex // held during a look
}

// change is the time of a change.
type change struct {
	at      time.Time
	skipped time.Duration
}

func newWatch() watch { return watch{ever: map[string]bool{}, removed: map[string]bool{}} }

func (w *watch) with(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

func (w *watch) begin() {
	w.with(func() {
		w.servers = map[string]bool{}
		w.files, w.logs, w.threads, w.last = map[string]bool{}, map[string]bool{}, map[int]bool{}, map[string]change{}
	})
}

// settle keeps the late changes out of the times of the messages, until done is called.
func (w *watch) settle() (done func()) {
	w.with(func() { w.settling = true })
	return func() { w.with(func() { w.settling = false }) }
}

// follow turns the looks before each change on or off, and returns those so far.
func (w *watch) follow(on bool) (looks []lookOnTheWay) {
	w.with(func() { looks, w.looks, w.following, w.kinds = w.looks, nil, on, map[string]bool{} })
	return looks
}

func (w *watch) lastChange(number string) (c change) {
	w.with(func() { c = w.last[number] })
	return c
}

// watchChange takes a change that the program is about to make.
func (r *running) watchChange(ctx context.Context, m moment.Moment) {
	w, look := &r.watch, false
	w.with(func() {
		w.addFile(m)
		if w.files != nil {
			w.add(m, change{r.Clock.Now(), r.skipped()})
			look = w.following && m.TakesEffect() && w.deservesLook(m)
		}
	})
	if !look {
		r.lookInInterim(ctx, m)
		return
	}
	ctx, release := r.holdForLook(ctx)
	defer release()
	if found, err := r.lookOnTheWay(ctx); err == nil {
		w.with(func() { w.looks = append(w.looks, found) })
	}
}

// deservesLook reports whether the stores are read before a change. In a long path, the first change of each kind stands for
// its repetitions, and needs a look on either side.
func (w *watch) deservesLook(m moment.Moment) bool {
	kind, afterNew := units.Kind(m)+moment.General(m.Within), w.afterNew
	w.afterNew, w.kinds[kind] = !w.kinds[kind], true
	return len(w.looks) < timing.MostPoints || w.afterNew || afterNew
}

// holdForLook keeps time from skipping while a change waits for a look. It limits that look, because the program may have
// locked a table.
func (r *running) holdForLook(ctx context.Context) (_ context.Context, release func()) {
	resume := r.Loop.Hold()
	ctx, cancel := context.WithTimeout(ctx, timing.LongWait)
	return ctx, func() {
		cancel()
		resume()
	}
}

func (w *watch) addFile(m moment.Moment) {
	switch m.Verb {
	case moment.Send, moment.Publish:
		return
	case "remove":
		w.removed[store.Family(m.Target)] = true
	case "rename":
		w.ever[store.Family(m.From)], w.removed[store.Family(m.From)] = true, true
		if m.Numbers != nil {
			w.moved = append(w.moved, m.Target)
		}
	}
	w.ever[store.Family(m.Target)] = true
}

func (w *watch) add(m moment.Moment, now change) {
	w.threads[m.Thread], w.threads[m.Worker] = true, true
	switch {
	case m.Verb == moment.Send:
		w.servers[m.Target] = true
	case m.Verb == moment.Publish:
	case m.Log:
		w.logs[store.Family(m.Target)] = true
	default:
		w.files[store.Family(m.Target)], w.files[store.Family(m.From)] = true, true
	}
	if w.settling || m.Provisional || !m.Changes() {
		return
	}
	for _, number := range m.About {
		w.last[number] = now
	}
}

// wrote reports whether the program has changed a family of files, or has moved its folder. Logs do not count.
func (w *watch) wrote(family string) (wrote bool) {
	w.with(func() {
		for path := family; len(path) > 1 && !wrote; path = filepath.Dir(path) {
			wrote = w.files[path]
		}
		wrote = w.files[family] || wrote && !w.logs[family]
	})
	return wrote
}
