package verdict

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

func capturesIn(t *testing.T, file, pattern string) (all []string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile(pattern).FindAllSubmatch(text, -1) {
		all = append(all, string(m[1]))
	}
	return all
}

func TestEachTopicHasItsEntryInTheManual(t *testing.T) {
	t.Parallel()
	topics := capturesIn(t, "topics.go", `(?m)^\ttopic\w+ += "(.+)"`)
	for _, h := range fault.Hazards() {
		topics = with(topics, conditionTopic(&evidence.Finding{Hazard: string(h)}))
	}
	topics = with(topics, conditionTopic(&evidence.Finding{Hazard: string(fault.Crash), How: string(fault.LateRestart.ID)}))
	entries := capturesIn(t, "../../docs/why-not-safe.md", `(?m)^### (.+)`)
	slices.Sort(topics)
	if slices.Sort(entries); !slices.Equal(topics, entries) {
		t.Errorf("mqlab can name\n%q\nand the page has\n%q", topics, entries)
	}
}

func TestEachOmissionHasATopic(t *testing.T) {
	t.Parallel()
	once := evidence.Finding{Outcome: evidence.Once}
	for want, c := range map[string]struct {
		change  func(*history.History)
		finding evidence.Finding
	}{
		topicLeftOut:    {change: func(h *history.History) { h.Course.Shortened = true }},
		topicUncompared: {change: func(h *history.History) { h.State.Gaps = []history.Gap{{Place: "orders"}} }},
		topicUnseenStep: {change: func(h *history.History) { h.State.Gaps = []history.Gap{{Place: "orders", Step: "NOTIFY"}} }},
		topicDifferent:  {change: func(h *history.History) { h.State.Gaps = []history.Gap{{Place: "orders", Differs: true}} }},
		topicMissed: {change: func(h *history.History) {
			h.Table = history.Table{{Step: "COMMIT", Crash: history.Cell{State: history.Empty}}}
		}},
		topicTolerated:      {finding: evidence.Finding{Outcome: evidence.Lost, Warning: true, Tolerated: "--allow"}},
		topicUndecided:      {finding: evidence.Finding{Outcome: evidence.Inconclusive, Warning: true}},
		topicUntried:        {finding: evidence.Finding{Outcome: evidence.NotTried}},
		topicMessages:       {finding: evidence.Finding{Outcome: evidence.NotTried, Reason: history.NeedsMessages}},
		topicUnknownFate:    {finding: evidence.Finding{Outcome: evidence.Inconclusive}},
		topicLease:          {finding: requiredGap(topicLease, "waits for a lease", "")},
		"Condition: resend": {finding: evidence.Finding{Outcome: evidence.Duplicated, Hazard: "resend", Warning: true, Condition: "never"}},
	} {
		h := &history.History{Course: history.Course{Stage: history.Complete}}
		if c.change != nil {
			c.change(h)
			c.finding = once
		}
		if got := Topics(h, []evidence.Finding{once, c.finding}); !slices.Equal(got, []string{want}) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
