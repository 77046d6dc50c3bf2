package testreport

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

// asPart returns the document of a saved history as one of two parts.
func asPart(t *testing.T, name string, index int, change func(*Test)) *report.Document {
	t.Helper()
	test := load(t, name)
	change(test)
	setup := &test.History.Setup
	setup.Choice.Part, setup.Lab = history.Part{Index: index, Count: 2}, history.LabText(source.Encode(test.Lab.Scenario))
	test = Judge(test.History, test.Lab, test.Dir)
	return document(test, test.Runs())
}

func unchanged(*Test) {}

func TestEqualPartsHaveTheVerdictOfTheWhole(t *testing.T) {
	eachHistory(t, func(t *testing.T, whole *report.Document) {
		name := filepath.Base(t.Name())
		parts := []*report.Document{asPart(t, name, 1, unchanged), asPart(t, name, 2, unchanged)}
		joined, err := Join(parts)
		if err != nil {
			t.Fatal(err)
		}
		got := written(t, joined.GlanceFor)
		want := regexp.MustCompile(`(  Reproduce|Details): .*\n`).ReplaceAllString(written(t, whole.GlanceFor), "") // the parts have saved no labs
		if got != want {
			t.Errorf("the joined text is\n%s\nwant\n%s", got, want)
		}
		if summary := parts[0].Test.Summary; strings.HasPrefix(summary, "SAFE") {
			t.Errorf("a part alone is %s", summary)
		}
	})
}

func TestAnyPartLimitsTheWhole(t *testing.T) {
	command := func(words ...string) func(*Test) {
		return func(t *Test) { t.Lab.Scenario.Test.Command = words }
	}
	moreWork := func(t *Test) {
		p := &t.History.Profile
		insert := moment.Moment{Verb: moment.Send, Operation: "INSERT INTO audit", Numbers: strings.Fields("1 2 3 4 5 6")}
		p.One, p.Many = append(p.One, insert), append(p.Many, insert)
	}
	usual := command("/a/worker", "--queue=orders-1")
	for _, c := range []struct {
		want   string
		change func(*Test)
	}{
		{"^SAFE: 1 of 1", command("/b/worker", "--queue=orders-2")},
		{"differ in the command", command("/a/other", "--queue=orders-1")},
		{"differ in --key", func(t *Test) { t.Lab.Scenario.Key = "shop" }},
		{"differ in --header", func(t *Test) { t.Lab.Scenario.Headers = []string{"type=paid"} }},
		{"differ in --seed", func(t *Test) { t.Lab.Scenario.Seed = "shop.db: DELETE FROM stock" }},
		{"differ in --mock", func(t *Test) { t.Lab.Scenario.Test.Mocks = []string{"pay.test"} }},
		{"differ in --next", func(t *Test) { t.Lab.Scenario.Test.Next = []scenario.Next{{Message: "refund {n}"}} }},
		{"differ in the work", moreWork},
		{"differ in the version", func(t *Test) { t.History.Setup.Version = "other" }},
		{"^PASSED", func(t *Test) { t.History.Course.Shortened = true }},
		{"^PASSED", func(t *Test) {
			t.History.Table = history.Table{{Step: "COMMIT", Crash: history.Cell{State: history.Empty}}}
		}},
		{"^PASSED", func(t *Test) { t.History.State.Gaps = []history.Gap{{Place: "stock", Counts: true}} }},
		{"^INCONCLUSIVE", func(t *Test) { t.History.Course.Interrupted = true }},
		{"^INCONCLUSIVE", func(t *Test) { t.History.Course.Obstacle = "the database is gone" }},
		{"^NOT SAFE", func(t *Test) { t.History.Trials[1].Breach = "a row" }},
	} {
		second := asPart(t, "safe", 2, func(t *Test) {
			usual(t)
			c.change(t)
		})
		var got string
		if d, err := Join([]*report.Document{asPart(t, "safe", 1, usual), second}); err != nil {
			got = err.Error()
		} else {
			got = d.Test.Summary
		}
		if !strings.Contains("^"+got, c.want) {
			t.Errorf("the result is %q, want %q", got, c.want)
		}
	}
}

func TestPartWithoutSomeRunsIsRefused(t *testing.T) {
	d := asPart(t, "raced", 1, unchanged)
	d.Runs = d.Runs[:1]
	if _, err := Join([]*report.Document{d, nil}); err == nil {
		t.Error("the part is accepted without its failure")
	}
}
