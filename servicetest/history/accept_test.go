package history

import (
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/source"
)

func TestReadKnown(t *testing.T) {
	t.Parallel()
	got, err := ReadKnown(source.File{Text: "# why\r\n\r\n LOST :  before write a.db: COMMIT \r\n"})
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

func TestALineAcceptsOnlyItsPlaces(t *testing.T) {
	const fault = "before the ack"
	for _, c := range []struct {
		lines, harmed []string
		accepted      bool
	}{
		{[]string{"lost: before the ack"}, []string{"payments"}, true},
		{[]string{"lost: before the ack; in payments, totals.sum"}, []string{"payments"}, true},
		{[]string{"lost: before the ack; in payments"}, []string{"payments", "totals.sum"}, false},
		{[]string{"lost: before the ack; in payments", "lost: before the ack; in totals.sum"}, []string{"payments", "totals.sum"}, true},
		{[]string{"lost: before the ack; in totals"}, []string{"totals.sum"}, true},
		{[]string{"lost: before the ack; in totals.count"}, []string{"totals.sum"}, false},
		{[]string{"duplicated: before the ack; in payments"}, []string{"payments"}, false},
		{[]string{"lost: after the ack; in payments"}, nil, false},
		{[]string{"lost: before the ack; in REDACTED.sum"}, []string{"shop.sum"}, true},
		{[]string{Known(fault, evidence.Lost, "a,  b.txt")}, []string{"a,  b.txt"}, true},
	} {
		choice := Choice{Accept: c.lines}
		if by := choice.Tolerates(fault, evidence.Lost, c.harmed); (by != "") != c.accepted {
			t.Errorf("%q and harm in %q: tolerated by %q", c.lines, c.harmed, by)
		}
	}
}
