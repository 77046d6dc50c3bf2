package history

import (
	"slices"
	"testing"
)

func TestJoinTakesEachCellFromThePartThatHasTriedIt(t *testing.T) {
	t.Parallel()
	cleared, elsewhere := Cell{State: Cleared}, Cell{State: Untried, Why: LeftOutBySplit}
	whole := Join(
		Table{{Step: "COMMIT", Crash: cleared, Error: elsewhere}, {Step: "snapshot", Occasion: InBatch, Crash: cleared, Error: elsewhere}},
		Table{{Step: "COMMIT", Crash: elsewhere, Error: cleared}},
	)
	open := whole.Incomplete()
	if len(whole) != 2 || whole[0].Crash != cleared || whole[0].Error != cleared {
		t.Errorf("the table is %+v", whole)
	}
	if len(open) != 1 || open[0].Name() != "batch, snapshot" || !slices.Equal(open[0].EmptyColumns(), []string{"error"}) {
		t.Errorf("the incomplete rows are %+v", open)
	}
}
