package probes

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

// mockEffects returns the calls that count for the probe of a mock. The calls that --event lists may repeat, so
// another probe leaves them out. If they are all that it has, it keeps one for each message.
func (p *Prober) mockEffects(ctx context.Context, index int, calls []string) (effects []string) {
	firstEvent, isEvent := len(p.results)-len(p.Test.Events), map[string]bool{}
	for _, event := range p.results[firstEvent:] {
		if index >= firstEvent || event.probe.Kind != scenario.ProbeMock {
			continue
		}
		listed, _ := p.rows(ctx, event.probe) // a mock always answers
		for _, call := range listed {
			isEvent[call] = true
		}
	}
	work := slices.DeleteFunc(slices.Clone(calls), func(call string) bool { return isEvent[call] })
	p.Ledger.With(func(r *ledger.Records) {
		effects = mock.Effects(work, r.Matcher.Find)
		if len(isEvent) > 0 && len(r.Matcher.Count(effects)) == 0 {
			effects = r.Matcher.InOrder(calls)
		}
	})
	return effects
}
