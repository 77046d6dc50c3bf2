package verdict

import (
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestAcceptanceGoesByDefect(t *testing.T) {
	for name, c := range map[string]struct {
		change func(known, newer *history.Trial, lost *history.Message)
		want   assert.Outcome
	}{
		"the same defect":   {func(_, _ *history.Trial, _ *history.Message) {}, assert.Held},
		"other units":       {func(_, t *history.Trial, _ *history.Message) { t.Peers = []string{"before COMMIT (no. 3)"} }, assert.Violated},
		"accepted amid six": {func(t, _ *history.Trial, _ *history.Message) { t.Fault.Messages = 6 }, assert.Violated},
		"a race":            {func(_, t *history.Trial, _ *history.Message) { t.Overlapped = true }, assert.Violated},
		"another table": {func(_, _ *history.Trial, m *history.Message) {
			m.Differences = []history.Difference{{Place: "receipts"}}
		}, assert.Violated},
	} {
		h := loadHistory(t, "skipped")
		known := &h.Trials[1]
		known.Peers, h.Setup.Choice.Accept = []string{known.Fault.Name}, []string{history.Known(known.Fault.Name, evidence.Lost)}
		newer, lost := *known, h.Messages[len(h.Messages)-1]
		newer.Fault.Name, lost.Trial, lost.Number = "a newer fault", 2, "999"
		c.change(known, &newer, &lost)
		h.Trials, h.Messages = append(h.Trials, newer), append(h.Messages, lost)
		if got := assert.OutcomeOf(&Findings(h)[2]); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
