package assert

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/evidence"
)

func TestBriefEndsWithTheFate(t *testing.T) {
	run := loadRun(t, "testdata/no-dedupe")
	var b strings.Builder
	if err := Judge(run, expectedOf(t, run)).Brief(&b); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(b.String()), "\n")
	if len(lines) > 5 || !strings.HasPrefix(lines[1], "FAIL ") || !strings.HasPrefix(lines[len(lines)-1], "order-1001 was done 2 TIMES") {
		t.Error(b.String())
	}
}

func TestProbeRowNamesNoTable(t *testing.T) {
	l := evidence.ReadLine("look", "look.out.txt", 1, "[inspect] messageId=s-1 aggregateId=s-1 table=orders state=PAID status=row")
	if got, want := brief(l.Line), "row aggregateId=s-1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
