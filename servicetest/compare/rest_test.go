package compare

import (
	"testing"
	"time"
)

func TestATimeIsComparedWithThePartOfTheRunThatHasStoredIt(t *testing.T) {
	t.Parallel()
	const meter = `meters {"id":"$1","until":"$now"}`
	noise := learned([]string{meter}, nil)
	for name, c := range map[string]struct {
		atRest  []string
		differs bool
	}{
		"before the program came to rest": {[]string{meter}, true},
		"by a timer":                      {nil, false},
	} {
		reference, got, atRest := run(1, meter), run(2, meter), run(2, c.atRest...)
		for _, o := range []*Changes{got, atRest} {
			for _, table := range o.Tables {
				table.After[0].Values["until"] = got.Began.Add(5 * time.Minute).Format(time.RFC3339)
			}
		}
		reference.Rested, atRest.Ended = reference.Began.Add(2*time.Second), got.Began.Add(2*time.Second)
		got.NoteRest(atRest)
		if differences := noise.Compare(reference, got, nil); len(differences) > 0 != c.differs || got.LateWork == c.differs {
			t.Errorf("%s: the differences are %q", name, describe(differences))
		}
	}
}

func TestAReferenceThatLacksAPartOfTheWork(t *testing.T) {
	t.Parallel()
	const stored, mailed = `mails {"id":"$1"}`, `call {"to":"$1"}`
	for name, c := range map[string]struct {
		other []string
		lacks bool
	}{
		"has lost it":             {[]string{stored}, true},
		"has done it":             {[]string{stored, mailed}, false},
		"has done it elsewhere":   {[]string{stored, `letters {"to":"$1"}`}, false},
		"has done nothing at all": {nil, false},
	} {
		if got := noNoise().Lacking(run(1, stored, mailed), run(2, c.other...)); len(got) > 0 != c.lacks {
			t.Errorf("%s: the differences are %q", name, describe(got))
		}
	}
}

func TestACountOfAttemptsPrecedesOtherWork(t *testing.T) {
	t.Parallel()
	const once, twice, booked = `inbox {"key":"$2","n":1}`, `inbox {"key":"$2","n":2}`, `journal {"id":"$2"}`
	for name, c := range map[string]struct {
		states []string
		got    []string
		want   bool
	}{
		"counted first":               {[]string{"", once, once + "|" + booked}, []string{twice, booked}, true},
		"counted last":                {[]string{"", booked, once + "|" + booked}, []string{twice, booked}, false},
		"the only work":               {[]string{"", once}, []string{twice}, false},
		"the other work is there too": {[]string{"", once, once + "|" + booked}, []string{twice, booked, booked}, false},
	} {
		u, got := watched(Step{}, c.states...), run(3, c.got...)
		got.Attempts = 2
		if u.OnlyAttempts(u.Compare(u.End, got, nil), got) != c.want {
			t.Errorf("%s: want %t", name, c.want)
		}
	}
}
