package compare

import (
	"fmt"
	"testing"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
)

// Allocations stand in for the time, which a busy machine would blur.
func TestTheEffortGrowsNoFasterThanTheRows(t *testing.T) {
	effort := func(rows int) float64 {
		withRows := func(n int) *Changes {
			o, table := run(n), Table{Kind: scenario.ProbeSQLite}
			for i := range rows {
				values := map[string]string{"order": first, "line": fmt.Sprint(i), "id": fmt.Sprintf("x%07d", n*rows+i)}
				table.After = append(table.After, store.Row{Values: values})
			}
			o.Tables.Add(TableID{Store: "shop.db", Name: "lines"}, table)
			return o
		}
		plain, varied := withRows(1), withRows(2)
		return testing.AllocsPerRun(1, func() {
			u := Usual{Noise: noNoise().LearnPath(nil, plain).Learn(plain, varied, Variation{}), End: plain}
			if work, aside := u.Work(plain, run(1)), u.Aside(varied, first, "body"); len(work) != 1 || aside != "" {
				t.Errorf("the work is %q, and the message is set aside in %q", work, aside)
			}
		})
	}
	if few, many := effort(250), effort(1000); many > 5*few {
		t.Errorf("four times the rows take %.0f allocations instead of %.0f", many, few)
	}
}
