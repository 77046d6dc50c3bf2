package discover

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/wire"
)

// watcher collects the subscriptions.
type watcher struct {
	wire.Unwatched
	guard         *guard
	only          wire.Subscription // see Program
	mu            sync.Mutex
	subscriptions []wire.Subscription
	latest        time.Time
	lacking       []string
	refused       error
}

func (w *watcher) Subscribed(s wire.Subscription) {
	if s.Implicit {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	i := slices.IndexFunc(w.subscriptions, func(o wire.Subscription) bool {
		return o.To == s.To && (o.By == s.By || o.By == "" || s.By == "")
	})
	if i < 0 {
		w.subscriptions, w.latest = append(w.subscriptions, s), time.Now()
		return
	}
	known := &w.subscriptions[i]
	known.By, known.Standby = cmp.Or(s.By, known.By), known.Standby && s.Standby
}

func (w *watcher) Missing(name string) { w.Lacks(name) }

func (w *watcher) Lacks(name string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !slices.Contains(w.lacking, name) {
		w.lacking = append(w.lacking, name)
	}
}

func (w *watcher) Refused(why error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.refused = why
}

func (w *watcher) refusal() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.refused
}

func (w *watcher) missing() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.lacking)
}

// complete reports whether the program has made all its subscriptions. A framework may subscribe to its
// private queues first, so these get more time.
func (w *watcher) complete() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	quiet := privateFirst
	if slices.ContainsFunc(w.subscriptions, func(s wire.Subscription) bool { return !s.IsPrivate() }) {
		quiet = burst
	}
	return w.subscriptions != nil && time.Since(w.latest) > quiet
}

// hasPartitions reports whether each group has let the program begin to read.
func (w *watcher) hasPartitions() bool {
	return !slices.ContainsFunc(w.lasting(), func(s wire.Subscription) bool {
		standsAside := s.To == w.only.To && s.By != w.only.By
		return s.Standby && !standsAside
	})
}

// lasting returns the subscriptions without the private queues of a framework, if any other is left.
func (w *watcher) lasting() []wire.Subscription {
	w.mu.Lock()
	defer w.mu.Unlock()
	lasting := slices.DeleteFunc(slices.Clone(w.subscriptions), wire.Subscription.IsPrivate)
	if len(lasting) == 0 {
		return slices.Clone(w.subscriptions)
	}
	return lasting
}
