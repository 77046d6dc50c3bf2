package role

import (
	"context"
	"slices"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario"
)

// inspectTools logs the output of the broker's admin tools for the lab's orders and consumers.
func (r *role) inspectTools(ctx context.Context) error {
	var keys []string
	for _, m := range r.sent() {
		if key := r.lab.Fixtures[m].Envelope.AggregateID; !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	found, err := r.driver.(brokers.Toolbox).Ask(ctx, r.o.Address, r.dest, keys) // Lab.Check has verified the interface
	if err != nil {
		return err
	}
	for _, f := range found {
		var about []scenario.Pair
		if f.Message != nil {
			e, _ := envelopeOf(*f.Message)
			about = e.Pairs()
		}
		r.log.line(f.Word, append(about, words(f.Fields)...)...)
	}
	r.log.line("done", scenario.Pair{Key: "destination", Value: r.dest.Name()}, number("findings", int64(len(found))))
	return nil
}
