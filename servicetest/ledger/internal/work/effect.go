package work

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Effect is a kind of write.
type Effect struct{ Name, Target string }

// EffectOf returns the kind of a write. All writes to a SQLite database are of a single kind, and
// so are all encrypted requests to a server.
func EffectOf(m moment.Moment) Effect {
	if m.Operation == operation.Mail {
		return Effect{m.Operation, m.Target}
	}
	m.Title = ""
	if m.Provisional {
		m.Verb, m.Target = "write", m.Database()
	}
	if m.Encrypted > 0 || units.Unreadable(m) {
		return Effect{m.Label(), m.Target}
	}
	return Effect{moment.General(m.Label()), m.Target}
}

// NoteEffects adds a write to the messages that it mentions. An HTTP request counts when it is complete.
// find returns the messages with some numbers, and inTrial those of the current trial.
func NoteEffects(m moment.Moment, find func(numbers []string) []*Item, inTrial func() []*Item) {
	items := find(m.Numbers)
	if units.InHTTP(m) {
		if m.Completes.Line == "" {
			return
		}
		m.Text, m.Rest = m.Completes.Line, false
		items = find(m.About)
		for _, it := range items {
			it.requested(m.Target, m.Completes)
		}
	}
	if m.Operation == operation.Mail {
		for _, it := range items {
			it.addPost(history.Post{Server: m.Target, Line: m.Operation, Mail: true}, "")
		}
	}
	if m.Encrypted > 0 { // the request may be about any message that the program has got
		unseen := func(it *Item) bool { return it.Deliveries+it.Call.Attempts == 0 }
		items = append(items, slices.DeleteFunc(inTrial(), unseen)...)
	}
	effect := EffectOf(m) // costly, and a page of a database mentions hundreds of messages
	for _, it := range items {
		it.addEffect(effect)
	}
}

func (it *Item) addEffect(e Effect) {
	if it.Effects == nil {
		it.Effects = map[Effect]bool{}
	}
	if len(it.Effects) < timing.MostWork {
		it.Effects[e] = true
	}
}

func (it *Item) requested(server string, req moment.Request) {
	if strings.HasPrefix(req.Line, "POST ") {
		it.addPost(history.Post{Server: server, Line: moment.General(req.Line)}, req.Key)
	}
}

// addPost adds a request with its idempotency key, which may be empty.
func (it *Item) addPost(p history.Post, key string) {
	if len(it.Work.Posts) >= timing.MostWork {
		return
	}
	if key != "" && !slices.Contains(it.keys, key) {
		it.keys = append(it.keys, key)
	}
	p.Key = slices.Index(it.keys, key) + 1
	it.Work.Posts = append(it.Work.Posts, p)
}
