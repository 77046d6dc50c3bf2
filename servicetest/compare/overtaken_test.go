package compare

import "testing"

func TestOnlyNotesMissing(t *testing.T) {
	t.Parallel()
	const failed, paid = `orders {"key":"$2","is":"failed"}`, `orders {"key":"$2","is":"paid"}`
	const note, refund = `|notes {"m":"$2"}`, `|refunds {"m":"$2"}`
	for name, c := range map[string]struct {
		states []string
		got    string
		want   bool
	}{
		"the note on a passing state": {[]string{"", failed + note, paid + note}, paid, true},
		"another state too":           {[]string{"", failed + note, paid + note}, failed, false},
		"a refund at the end":         {[]string{"", paid, paid + refund}, paid, false},
		"a refund on the way":         {[]string{"", failed, failed + refund, paid + refund}, paid, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u := watched(Step{}, c.states...)
			for i := range u.Steps {
				u.Steps[i].Part = i
			}
			if got := u.OnlyNotesMissing(u.Compare(u.End, run(3, lines(c.got)...), nil)); got != c.want {
				t.Errorf("got %t", got)
			}
		})
	}
}
