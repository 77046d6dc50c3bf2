package migrate

import (
	"slices"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestReleasedNamesWithOlderDataStillMatch(t *testing.T) {
	plain := moment.Moment{Verb: "write", Target: "a.txt", Text: "to a@shop.test"}
	hidden := plain
	hidden.Text, hidden.Plain = "to <text 7>", &plain
	names := []string{"lost: before write a.txt: to a@shop.test", "error at write a.txt: to a@", "before write"}
	FaultNames(&history.Profile{One: moment.Line{{Verb: moment.Delivery}, hidden}}, names)
	if want := []string{"lost: before write a.txt: to <text #>", "error at write a.txt: to <text #>", "before write"}; !slices.Equal(names, want) {
		t.Errorf("got %q, want %q", names, want)
	}
}
