package plan

import (
	"slices"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestTitlesChangeOnlyNames(t *testing.T) {
	line := moment.Line{
		{Verb: moment.Send, Target: "127.0.0.1:27017", Title: "insert seen"},
		{Verb: moment.Send, Target: "127.0.0.1:27017", Title: "update orders"},
		{Verb: moment.Send, Target: "127.0.0.1:27017", Title: "update orders"},
		{Verb: moment.Send, Target: "db:5432", Encrypted: 30},
		{Verb: moment.Send, Target: "db:5432", Encrypted: 90},
	}
	search := func(only ...string) (names []string) {
		c := history.Choice{Only: only}
		_, err := Search(&history.Profile{One: line}, c, func(f Fault) (string, error) {
			if (Situation{Profile: &history.Profile{}, Choice: c}).Impossible(f.Injection) != history.LeftOutByOnly {
				names = append(names, f.Name+" = "+f.Formerly+" = "+f.Halt.Before)
			}
			return "", nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return names
	}
	want := []string{
		"before insert seen = before send # = send #",
		"before update orders = before send # (no. 2) = send #",
		"before update orders (no. 2) = before send # (no. 3) = send #",
		"before request 1 of 2 to db:5432 = before send db:# = send db:#",
		"before request 2 of 2 to db:5432 = before send db:# (no. 2) = send db:#",
	}
	if got := search(); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	for _, only := range []string{"before send # (no. 3)", "orders (no. 2)"} {
		if got := search(only); !slices.Equal(got, want[2:3]) {
			t.Errorf("--only %q selects %q", only, got)
		}
	}
}
