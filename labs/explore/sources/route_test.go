package sources

import (
	"testing"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/topology"
)

func TestOnlyTheSandboxTakesABindingUnasked(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		sandbox bool
		given   message.Route
		want    int
	}{
		"in place":               {},
		"in place, with a route": {given: message.Route{Exchange: "shop"}, want: 1},
		"in the sandbox":         {sandbox: true, want: 1},
	} {
		supplier := &topology.Supplier{Memory: new(topology.Memory)}
		supplier.Learn("orders", []message.Route{{Exchange: "shop"}})
		s := sender{Config: &Config{Scenario: &labs.Scenario{Test: &labs.Test{InPlace: !c.sandbox}}, Supplier: supplier}}
		if got, err := s.usableBindings(t.Context(), nil, "orders", c.given); err != nil || len(got) != c.want {
			t.Errorf("%s: got %v, %v", name, got, err)
		}
	}
}
