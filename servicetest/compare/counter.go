package compare

import (
	"slices"

	"github.com/mqlab/mqlab/internal/digits"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
)

// Counter is a key of Redis from which the program may take its IDs.
type Counter struct {
	TableID
	Key string
	By  int64 // how far mqlab moves it
}

// Counters returns the keys whose latest value is a part of a new key's name.
func Counters(o *Changes) (counters []Counter) {
	for _, p := range placesOf(o) {
		for _, r := range o.Tables[p].After {
			isString := o.Tables[p].Kind == scenario.ProbeRedis && r.Key == r.Values["key"]
			if isString && !r.Expires && o.hasKeyWith(r) {
				counters = append(counters, Counter{TableID: p, Key: r.Key})
			}
		}
	}
	return counters
}

func (o *Changes) hasKeyWith(counter store.Row) bool {
	for _, t := range o.Tables {
		for _, r := range t.After {
			if r.Key != counter.Key && slices.Contains(digits.All(r.Key, 1), counter.Values["value"]) {
				return true
			}
		}
	}
	return false
}

// Confirmed returns the counters whose move has renamed a key in a run.
func Confirmed(moved []Counter, varied *Changes) []Counter {
	still := Counters(varied)
	return slices.DeleteFunc(slices.Clone(moved), func(c Counter) bool {
		return !slices.Contains(still, Counter{TableID: c.TableID, Key: c.Key})
	})
}

func (n Noise) isCounter(r *row) bool {
	return slices.ContainsFunc(n.counters, func(c Counter) bool { return c.TableID == r.place && c.Key == r.Key })
}
