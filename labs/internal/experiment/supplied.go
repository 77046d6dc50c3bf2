package experiment

import (
	"context"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/internal/run"
)

// surveyProgram performs the survey. If the program hangs after a publish to an exchange that mqlab has created, that
// exchange may be to blame, so the survey is repeated without it. The refused events then rule out SAFE.
func (t *Test) surveyProgram(ctx context.Context) (*run.Result, error) {
	first, err := t.pool.perform(ctx, t.known, run.Survey)
	if err != nil || !stalled(first) {
		return first, err
	}
	exchange := lastExchange(ledger.Read(first.Engine.Ledger, func(r *ledger.Records) moment.Line { return r.Trials[0].Line }))
	undo := t.Withhold(exchange)
	if undo == nil {
		return first, nil
	}
	t.Note("exchange", "the program hangs after its publish to "+exchange+", which mqlab has created; trying without that exchange")
	if second, err := t.pool.perform(ctx, t.known, run.Survey); err == nil && !stalled(second) {
		return second, nil
	}
	undo()
	return first, ctx.Err()
}

func stalled(r *run.Result) bool { return r.History.Trials[0].Stall != nil }

// lastExchange returns the exchange of the publish with which a line ends, or "".
func lastExchange(l moment.Line) string {
	for _, m := range slices.Backward(l) {
		if m.Verb == moment.Publish {
			exchange, _, _ := strings.Cut(m.Target, "/")
			return exchange
		}
		if m.Arrives() || m.Changes() {
			break
		}
	}
	return ""
}
