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

func TestAcceptFileWithAnyLineEnds(t *testing.T) {
	for _, end := range []string{"\n", "\r\n", "\r"} {
		known, err := ReadKnown(source.File{Text: "# known" + end + "lost: on delivery" + end})
		if err != nil || len(known) != 1 {
			t.Errorf("with %q, the file has %q: %v", end, known, err)
		}
		if _, err := ReadKnown(source.File{Text: "# known" + end + "gone" + end}); err == nil || err.Error() == "" {
			t.Errorf("with %q, a wrong line passes", end)
		}
	}
}
