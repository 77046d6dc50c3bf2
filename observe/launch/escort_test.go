//go:build linux && (amd64 || arm64)

package launch

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/tracer"
)

func TestEscortLeadsOnlyToTheTestsBroker(t *testing.T) {
	t.Parallel()
	f := &Fence{Broker: testLauncher(t)}
	f.Broker.protocol.Greets = func(first []byte) bool { return string(first) == "AMQP" }
	f.Lead(6379, 7000)
	proxy, runs := loopback(uint16(f.Broker.Port())), 0
	err := f.Escort(tracer.Options{Env: []string{"A=${broker.url}"}}, func(o tracer.Options) (refusal, err error) {
		defer f.Guide(t.Context(), &o)()
		runs++
		route := func(port uint16) tracer.Route { return o.Route(tracer.Destination{Addr: loopback(port)}) }
		if route(5672).To != proxy || route(6379).To != loopback(7000) || !strings.HasSuffix(valueOf(o.Env, "A"), proxy.String()) {
			t.Errorf("the routes are %v and %v, and A is %s", route(5672), route(6379), valueOf(o.Env, "A"))
		}
		if unusual := route(5673); !o.Greet(tracer.Destination{Addr: loopback(5673), Routed: unusual.To == proxy}, []byte("AMQP")) {
			return nil, fmt.Errorf("run %d was cut off", runs)
		}
		return nil, nil
	})
	if err != nil || runs != 2 {
		t.Errorf("the result is %v after %d runs, want a second run that succeeds", err, runs)
	}
}
