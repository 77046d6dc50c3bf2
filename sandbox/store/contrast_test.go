package store

import (
	"strings"
	"testing"
)

func TestLongValuesAreCutWhereTheyDiffer(t *testing.T) {
	same := strings.Repeat("größe ", 20)
	if want, got := Contrast(same+"paid "+same, same+"open "+same); !strings.Contains(want, "paid") || !strings.Contains(got, "open") || len([]rune(got)) > 41 {
		t.Errorf("the values are %q and %q", want, got)
	}
	if want, got := Contrast("paid", ""); want != "paid" || got != "empty" {
		t.Errorf("the values are %q and %q", want, got)
	}
}
