package page

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
)

// driver only names its counters.
type driver struct{ brokers.Driver }

func (driver) Figures() []string { return []string{"ready"} }

// pageOf returns the page of a run whose consumer crashes at the middle message.
func pageOf(t *testing.T, messages int, prefix string) string {
	t.Helper()
	r := Run{Evidence: &evidence.Run{}, Lab: &scenario.Lab{Scenario: scenario.Scenario{Summary: prefix}}, Driver: driver{},
		Report: &assert.Report{Results: []assert.Result{{Name: prefix, Outcome: assert.Held}}}}
	for n := range messages {
		id, statuses := fmt.Sprint(prefix, n), []string{"received", "business_committed", "acknowledged"}
		if n == messages/2 {
			statuses = append([]string{"received", "crash_injected"}, statuses...)
		}
		for _, status := range statuses {
			line := scenario.Line{Prefix: "consumer", Pairs: []scenario.Pair{{Key: "messageId", Value: id}, {Key: "status", Value: status}}}
			r.Evidence.Moments = append(r.Evidence.Moments, evidence.Moment{Kind: "line", Step: "consumer", Content: line.String()})
		}
		r.Report.Account = append(r.Report.Account, assert.Entry{Key: id, Rows: 1, Fate: assert.Once})
	}
	var b strings.Builder
	if err := OfRuns([]Run{r}, nil).HTML(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestLargeRun(t *testing.T) {
	short.Skip(t)
	html := pageOf(t, 10_000, "order-")
	if len(html) > 100_000 {
		t.Errorf("the page has %d bytes", len(html))
	}
	for _, want := range []string{"Each of 10000 messages", "… 14999 more events", "consumer DIES", "order-5000</bdi> <b>delivered AGAIN", "and 9988 more"} {
		if !strings.Contains(html, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestTextStaysText(t *testing.T) {
	const invisible = "\x1b\u202e\u2066\u200f"
	html := pageOf(t, 1, `"><img src=x>`+invisible)
	if strings.Contains(html, "<img") || strings.ContainsAny(html, invisible) {
		t.Error("the page has raw markup or invisible characters")
	}
	if want := `&lt;img src=x&gt;\u001b\u202e\u2066\u200f0`; !strings.Contains(html, want) {
		t.Errorf("the page lacks %s", want)
	}
}

func TestOnlyOneLineIsGuilty(t *testing.T) {
	code := []string{"mark()", "pay()", "ack()"}
	frames := []moment.Frame{{File: "a.py", Line: 1, First: 1, Code: code}, {File: "a.py", Line: 3, First: 1, Code: code}}
	var b strings.Builder
	p := Page{Test: &test{Defects: []defect{{Excerpts: excerptsOf(frames, &frames[1])}}}}
	if err := p.HTML(&b); err != nil {
		t.Fatal(err)
	}
	if html := b.String(); strings.Count(html, `class="guilty"`) != 1 || !strings.Contains(html, "&gt; 3</small><mark>ack()") {
		t.Error(html)
	}
}

func TestMarkdownStaysText(t *testing.T) {
	for got, want := range map[string]string{
		prose("a|b\n# <i>[c](d)"): `a\|b\\n\# \<i\>\[c\](d)`,
		code("`a`\nb"):            "`` `a`\\nb ``",
		fenced("```\n<i>\n"):      "````\n```\n<i>\n````",
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
