package judge

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
)

// Archive holds all that a judge has read in a test, so that the test can be judged again without its program. It has the
// rows and the output as they were, secrets included. While it is being filled, it is safe for concurrent use.
type Archive struct {
	Rules      Rules
	Batch      run.Recording
	Faults     map[int]run.Recording    // by the index of the trial
	References map[string]run.Recording // by the key of the script that was asked for
	Hidden     map[string]string        // the texts that the filter has changed
	// Gaps counts the gaps of the history that the judge has found. The sandbox and its mocks have added the others.
	Gaps int

	mu sync.Mutex
}

// NewArchive returns an empty archive.
func NewArchive() *Archive {
	return &Archive{Faults: map[int]run.Recording{}, References: map[string]run.Recording{}, Hidden: map[string]string{}}
}

// Keeping returns a reference whose recordings the archive keeps.
func (a *Archive) Keeping(reference Reference) Reference {
	return func(s run.Script) (run.Recording, error) {
		r, err := reference(s)
		a.mu.Lock()
		defer a.mu.Unlock()
		if err == nil {
			a.References[s.Key()] = r
		}
		return r, err
	}
}

// Filter returns a filter whose changes the archive keeps. Without a filter, the result repeats those changes.
func (a *Archive) Filter(f Filter) Filter { return archivedFilter{a, f} }

type archivedFilter struct {
	archive *Archive
	filter  Filter
}

func (f archivedFilter) Text(text string) string {
	return f.hide(text, text, func() string { return f.filter.Text(text) })
}

func (f archivedFilter) Value(column, value string) string {
	return f.hide(column+"="+value, value, func() string { return f.filter.Value(column, value) })
}

func (f archivedFilter) hide(key, text string, filtered func() string) string {
	f.archive.mu.Lock()
	defer f.archive.mu.Unlock()
	if f.filter == nil {
		return cmp.Or(f.archive.Hidden[key], text)
	}
	hidden := filtered()
	if hidden != text {
		f.archive.Hidden[key] = hidden
	}
	return hidden
}

var errUnrecorded = errors.New("the comparison needs a reference that was not recorded; record this test again")

func (a *Archive) reference(s run.Script) (run.Recording, error) {
	r, recorded := a.References[s.Key()]
	if !recorded {
		return r, fmt.Errorf("%w: %s", errUnrecorded, s.Key())
	}
	return r, nil
}

// JudgeAgain returns a copy of the test's history, in which everything that the judge has found is found anew.
func (a *Archive) JudgeAgain(saved *history.History) (*history.History, error) {
	if a.Batch.End() == nil {
		return nil, errors.New("the test has ended before its first comparison")
	}
	j := &Judge{Rules: a.Rules, Hide: a.Filter(nil)}
	if _, err := j.Learn(a.Batch, a.reference); err != nil {
		return nil, err
	}
	var faults []Finding
	for i, t := range saved.Trials[1:] {
		f, err := a.judge(j, i+1, t)
		if err != nil {
			return nil, fmt.Errorf("judge the fault %q: %w", t.Fault.Name, err)
		}
		faults = append(faults, f)
	}
	h, again := *saved, j.History(faults...)
	h.Trials, h.Messages, h.State = again.Trials, again.Messages, again.State
	h.State.Gaps = slices.Concat(h.State.Gaps, saved.State.Gaps[min(a.Gaps, len(saved.State.Gaps)):])
	h.State.Erased = j.ErasedByRestart(a.reference)
	return &h, nil
}

func (a *Archive) judge(j *Judge, index int, saved history.Trial) (Finding, error) {
	got, recorded := a.Faults[index]
	if !recorded {
		return untried(saved), nil
	}
	f, err := j.Judge(got, a.reference)
	if err == nil && saved.Comparison.Sporadic {
		f = j.Sporadic(f)
	}
	return f, err
}
