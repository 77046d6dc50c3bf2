package footprint

import (
	"testing"

	"github.com/mqlab/mqlab/sandbox/store"
)

func TestOnlyATableThatBecomesWholeRevealsRows(t *testing.T) {
	partial, whole := Sort([]store.Table{{Name: "a", Partial: true}}, nil), Sort([]store.Table{{Name: "a"}}, nil)
	if !whole.Reveals(partial) || partial.Reveals(partial) || whole.Reveals(nil) {
		t.Error("only the step from partial to whole must count")
	}
}
