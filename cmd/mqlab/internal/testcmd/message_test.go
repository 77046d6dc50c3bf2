package testcmd

import (
	"io"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/testreport"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore"
	"github.com/mqlab/mqlab/labs/history"
)

func TestMessageIsNotBlamedForUnreadableWork(t *testing.T) {
	t.Parallel()
	for _, unreadable := range []bool{false, true} {
		h := &history.History{}
		if unreadable {
			h.State.Gaps = []history.Gap{{Place: "shop.db", Unread: true, Counts: true}}
		}
		var text strings.Builder
		tester := &Tester{Console: console.New(io.Discard, &text)}
		tester.adviseOnMessage(&testreport.Test{
			History:  h,
			Lab:      &labs.Lab{Product: "rabbitmq", Scenario: labs.Scenario{Message: "order-{n}"}},
			Findings: []evidence.Finding{{Outcome: evidence.Inconclusive}},
		}, explore.Clues{BrokerPort: 25672})
		if blamed := strings.Contains(text.String(), "record --broker amqp://localhost:25672"); blamed == unreadable {
			t.Errorf("with unreadable = %v, the advice is %q", unreadable, text.String())
		}
	}
}
