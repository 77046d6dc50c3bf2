package testcmd

import (
	"io"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report/testreport"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest"
	"github.com/mqlab/mqlab/servicetest/history"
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
			Lab:      &scenario.Lab{Product: "rabbitmq", Scenario: scenario.Scenario{Message: "order-{n}"}},
			Findings: []evidence.Finding{{Outcome: evidence.Inconclusive}},
		}, servicetest.Clues{BrokerPort: 25672})
		if blamed := strings.Contains(text.String(), "record --broker amqp://localhost:25672"); blamed == unreadable {
			t.Errorf("with unreadable = %v, the advice is %q", unreadable, text.String())
		}
	}
}
