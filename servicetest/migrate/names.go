package migrate

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/plan"
)

// FaultNames rewrites the values of --only or --accept for a program. An earlier release has named a step by its data even if that came
// from an older row, and users' flags and files hold those names.
func FaultNames(p *history.Profile, names []string) {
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
				names[j] = relabelled(names[j], plan.Label(plain, i), plan.Label(steps, i))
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
	return strings.ReplaceAll(name, former+plan.ThenBefore, current+plan.ThenBefore)
}

// WasCalledLoss reports whether earlier releases have reported the duplicate of an experiment as a loss, which a line of
// --accept may still say. That was so if a message had taken a second item from a pool.
func WasCalledLoss(e *history.Experiment) bool {
	return slices.ContainsFunc(e.Messages, func(m history.Message) bool {
		return slices.ContainsFunc(m.Differences, func(d history.Difference) bool { return d.FromPool })
	})
}
