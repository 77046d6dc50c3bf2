package judge

import (
	"errors"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// A chain can only clear a fault. Whatever it does not clear gets an experiment of its own, and only that can fail.
// The functions of this file take a chain as the recordings of its episodes; see run.Recording.LastEpisode.

// StepwiseScript returns the script of a chain's reference, with some number of messages; see run.Stepwise. All chains share
// it, unless a request has failed and left nothing.
func (j *Judge) StepwiseScript(chain []run.Recording, length int) (_ run.Script, shared bool) {
	var messages []run.Message
	for i := range length {
		messages = append(messages, run.Message{Number: fmt.Sprint(j.First + int64(i))})
	}
	var void []string
	for _, got := range chain {
		if got.End() != nil {
			void = append(void, j.experimentOf(got, nil).expectations()[0].void...)
		}
	}
	s := without(run.Sending(messages...), void)
	s.Pace = wait.Long
	return s, void == nil
}

// Prefixes holds the state of the stores after each message of a reference, as far as chains can use them.
type Prefixes []*compare.Changes

// PrefixesOf ends where a message does other work than the second, as when a total reaches its cap, because a fault
// might then leave no trace. A program with late work has none, since no look shows all its work.
func (j *Judge) PrefixesOf(stepwise run.Recording) Prefixes {
	looks := stepwise.Path
	if stepwise.End() == nil || len(j.usual.Compare(stepwise.Changes(), looks[len(looks)-1], nil)) > 0 {
		return nil
	}
	var usual []string
	for i, m := range stepwise.Script.Messages() {
		if i == 0 || m.SeedOnly {
			continue
		}
		work := j.usual.Shape(compare.Stretch{From: looks[i-1], To: looks[i]})
		if usual == nil {
			usual = work
		}
		if work == nil || !slices.Equal(work, usual) {
			return looks[:i]
		}
	}
	return looks
}

// Cover reports whether a reference of some length can clear an episode. It must also have room for the episode's
// messages once more, or work that is done twice might leave no trace.
func Cover(prefixes, earlier, messages int) bool { return earlier+2*messages <= prefixes }

// Clear judges the last episode of a chain, whose earlier episodes must have been equal to the reference. The finding is nil
// unless the fault is cleared.
func (j *Judge) Clear(chain []run.Recording, prefixes Prefixes) (_ *Finding, equal bool) {
	got := chain[len(chain)-1]
	if cutShort := got.End() == nil || len(got.Sent) == 0; cutShort {
		return nil, false
	}
	sent := len(got.Changes().Numbers)
	earlier := sent - len(got.Sent)
	if !Cover(len(prefixes), earlier, len(got.Sent)) {
		return nil, false
	}
	want, has := compare.Stretch{To: prefixes[sent-1]}, compare.Stretch{To: got.Changes()}
	if len(chain) > 1 {
		want.From, has.From = prefixes[earlier-1], chain[len(chain)-2].Changes()
	}
	if !j.usual.EqualAfter(want, has) {
		return nil, false
	}
	if early := got.Early; early != nil {
		wantEarly, hasEarly := compare.Stretch{From: want.From, To: prefixes[len(early.Numbers)-1]}, compare.Stretch{From: has.From, To: &early.Changes}
		if early.BreaksInvariant || !j.usual.EqualAfter(wantEarly, hasEarly) { // see Rechecks
			return nil, true
		}
	}
	if look := got.Interim; look != nil && j.overwritten != nil {
		differences := j.usual.Compare(prefixes[len(look.Numbers)-1], &look.Changes, nil)
		if look.Failed || j.overwritten.HasAny(differences) {
			return nil, true
		}
	}
	f, err := j.Judge(got, j.onlyReference(got, want.To))
	if err != nil || !f.isHarmless() || !wentAsPlanned(got) {
		return nil, true
	}
	f.Random = j.usual.RandomValues(has.Changes())
	return &f, true
}

var errOtherReference = errors.New("a chain has only one reference")

// onlyReference answers for the most likely reference of an episode, and for no other.
func (j *Judge) onlyReference(got run.Recording, look *compare.Changes) Reference {
	likely := without(asSent(got, wait.Long), j.experimentOf(got, nil).expectations()[0].void)
	return func(s run.Script) (run.Recording, error) {
		if s.Key() != likely.Key() {
			return run.Recording{}, errOtherReference
		}
		return run.Recording{Script: s, Looks: []run.Look{{Changes: *look}}}, nil
	}
}

// wentAsPlanned reports whether the fault of an episode has struck, and has brought back no message of another episode.
func wentAsPlanned(got run.Recording) bool {
	t := got.History.Trials[1]
	isForeign := func(number string) bool {
		return !slices.ContainsFunc(got.Sent, func(m run.Sent) bool { return m.Number == number })
	}
	missedSecondKill := t.Fault.Then.Before != "" && t.Again == ""
	return t.Struck() && t.Missed == "" && !missedSecondKill && !slices.ContainsFunc(t.Redelivered, isForeign)
}
