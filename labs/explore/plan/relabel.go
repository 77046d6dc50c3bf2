package plan

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/plan/internal/naming"
	"github.com/mqlab/mqlab/labs/history"
)

// Relabel updates the names of faults in place. An earlier release has named a step by its data even if that came
// from an older row, and users' flags and files hold those names.
func Relabel(p *history.Profile, names []string) {
	for _, line := range []moment.Line{p.One, p.Many} {
		steps := line.Steps()
		plain := slices.Clone(steps)
		for i, m := range steps {
			if m.Plain != nil {
				plain[i].Text, plain[i].Title = m.Plain.Text, m.Plain.Title
			}
		}
		for i, m := range steps {
			if m.Plain == nil {
				continue
			}
			for j := range names {
				names[j] = relabelled(names[j], naming.Label(plain, i), naming.Label(steps, i))
			}
		}
	}
}

// relabelled also replaces the beginning of a former label, which is enough for --only.
func relabelled(name, former, current string) string {
	for part := former; !strings.HasPrefix(current, part); part = part[:len(part)-1] {
		if rest, found := strings.CutSuffix(name, part); found {
			return rest + current
		}
	}
	return strings.ReplaceAll(name, former+naming.ThenBefore, current+naming.ThenBefore)
}
