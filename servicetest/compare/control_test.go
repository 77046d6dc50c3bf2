package compare

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/sandbox/store"
)

func lines(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '|' })
}

// watched returns what a program does whose message leads through some states, with a step between each two.
func watched(step Step, states ...string) Usual {
	var u Usual
	for i, state := range states {
		u.Path = append(u.Path, run(1, lines(state)...))
		if i > 0 {
			step.Store, step.Number, step.Kind, step.Before, step.After = "db", second, string(rune('a'+i)), i-1, i
			u.Steps = append(u.Steps, step)
		}
	}
	u.End = u.Path[len(u.Path)-1]
	u.Noise = noNoise().LearnPath(u.Path, u.End).Learn(u.End, run(2, lines(states[len(states)-1])...), Variation{})
	return u
}

func unseen(u Usual) (text string) {
	for _, gap := range u.UnseenSteps(nil) {
		text += gap.Place + ": " + gap.Why
	}
	return text
}

func TestUnseenSteps(t *testing.T) {
	t.Parallel()
	const order = `orders {"id":"$2"}`
	for name, c := range map[string]struct {
		step   Step
		states []string
		want   string
	}{
		"a new row":          {states: []string{"", order}},
		"an unread place":    {step: Step{Name: "REFRESH v"}, states: []string{order, order}, want: "REFRESH v: it changes nothing that mqlab reads"},
		"the same row again": {step: Step{OnlyRows: true}, states: []string{order, order}},
		"only a time": {
			states: []string{`t {"key":"k","at":"2026-03-01T09:07:01Z"}`, `t {"key":"k","at":"$now"}`},
			want:   "t.at: a mask or an exemption covers its change to t.at",
		},
		"a lock comes and goes": {states: []string{order, order + `|lock {"key":"l","ttl":1}`, order}},
		"a removed key that expires": {
			states: []string{order + `|session {"key":"s","ttl":1}`, order}, want: "session: a mask or an exemption covers its change to session",
		},
		"one generated ID for another": {
			states: []string{`keys {"key":"k","token":"$a"}`, `keys {"key":"k","token":"$b"}`},
			want:   "keys.token: a mask or an exemption covers its change to keys.token",
		},
		"events that differ only in their IDs": {
			states: []string{`event {"m":"$2","id":"$a"}|event {"m":"$2","id":"$b"}`},
			want:   "the events to out: two events of a message differ only in what is masked",
		},
		"events that differ in more": {states: []string{`event {"m":"$2","id":"$a","n":1}|event {"m":"$2","id":"$b","n":2}`}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := unseen(watched(c.step, c.states...)); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestEvidenceThatAStepHasKeptAll(t *testing.T) {
	t.Parallel()
	const order = `orders {"id":"$2"}`
	count := func(u Usual, before, after int64) {
		u.Path[1].Writes, u.Path[2].Writes = []store.Writes{{Store: "db", Now: before}}, []store.Writes{{Store: "db", Now: after}}
	}
	for name, c := range map[string]struct {
		change func(*Usual)
		seen   bool
	}{
		"the server has counted a change": {func(u *Usual) { count(*u, 7, 8) }, false},
		"the server has counted none":     {func(u *Usual) { count(*u, 7, 7) }, true},
		"it has shown for the first message": {func(u *Usual) {
			u.Steps[0].Number, u.Steps[0].Kind = first, u.Steps[1].Kind
		}, true},
		"the user accepts it": {func(u *Usual) { u.Exempt = func(p TableID, _ string) bool { return p.Name == "SET k" } }, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := watched(Step{Name: "SET k"}, "", order, order)
			c.change(&u)
			if got := unseen(u); (got == "") != c.seen {
				t.Errorf("got %q", got)
			}
		})
	}
}
