package history

import (
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/labs/source"
)

func TestReadKnown(t *testing.T) {
	t.Parallel()
	got, err := ReadKnown(source.File{Text: "\ufeff# why\r\n\r\n LOST :  before write a.db: COMMIT \r\n"})
	if err != nil || !slices.Equal(got, []string{"lost: before write a.db: COMMIT"}) {
		t.Errorf("%q, %v", got, err)
	}
	_, err = ReadKnown(source.File{Path: "known", Text: "\nstuck: on delivery"})
	if err == nil || !strings.HasPrefix(err.Error(), "known:2:1: expected") {
		t.Errorf("an accepted stuck program: %v", err)
	}
}
