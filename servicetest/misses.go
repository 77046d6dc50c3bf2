package servicetest

import (
	"slices"
	"sync"

	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// misses collects the kinds of requests for which the mocks of a test had no answer.
type misses struct {
	mu  sync.Mutex
	all []mock.Miss
}

func (m *misses) note(miss mock.Miss) {
	const most = 20 // for each service; a path may differ for each message
	m.mu.Lock()
	defer m.mu.Unlock()
	known := slices.DeleteFunc(slices.Clone(m.all), func(o mock.Miss) bool { return o.Service != miss.Service })
	if len(known) < most && !slices.ContainsFunc(known, func(o mock.Miss) bool { return o.Mapping() == miss.Mapping() }) {
		m.all = append(m.all, miss)
	}
}

// addTo rules out SAFE after a 404 that the user has not asked for, because it may have cut the work short.
func (m *misses) addTo(r *Result, test *scenario.Test) {
	m.mu.Lock()
	defer m.mu.Unlock()
	r.Clues.Misses = m.all
	for _, miss := range m.all {
		gap := history.Gap{Place: miss.Service, Why: "a request had no mapping"}
		if counts := miss.File != "" && !test.Exempts(gap.Place); counts && !slices.Contains(r.History.State.Gaps, gap) {
			r.History.State.Gaps = append(r.History.State.Gaps, gap)
		}
	}
}
